"""Prints the failed test methods or pytest cases of a job, or nothing if the whole job must be repeated.

The argument is the path of the job's results without an extension.
"""

import sys
from pathlib import Path
from xml.etree import ElementTree


def list_dotnet_failures(file: Path) -> list[str]:
    results = ElementTree.parse(file)
    # The tests after a crash of the test host have not run.
    if any("test run was aborted" in (text.text or "") for text in results.iterfind(".//{*}RunInfo/{*}Text")):
        return []
    failed = results.iterfind(".//{*}UnitTestResult[@outcome='Failed']")
    return [result.attrib["testName"].partition("(")[0] for result in failed]


def list_pytest_failures(file: Path) -> list[str]:
    names = []
    for case in ElementTree.parse(file).iter("testcase"):
        if case.find("failure") is None and case.find("error") is None:
            continue
        # After an error in collecting a file, no test has run.
        if not case.get("classname"):
            return []
        module, *classes = case.attrib["classname"].partition("tests.")[2].split(".")
        names.append("::".join([f"python/tests/{module}.py", *classes, case.attrib["name"]]))
    return names


def main() -> None:
    for extension, list_failures in [(".trx", list_dotnet_failures), (".xml", list_pytest_failures)]:
        file = Path(sys.argv[1] + extension)
        if file.exists():
            print("\n".join(sorted(set(list_failures(file)))))


if __name__ == "__main__":
    main()
