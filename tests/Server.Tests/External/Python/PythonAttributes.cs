namespace Starling.Server.Tests.External.Python;

/// <summary>A test that needs the packages that the Python client imports.</summary>
public sealed class PythonFactAttribute() : ToolFactAttribute(PythonClient.Missing, onEveryPython: true);

/// <summary>A test with data that needs the packages that the Python client imports.</summary>
public sealed class PythonTheoryAttribute() : ToolTheoryAttribute(PythonClient.Missing, onEveryPython: true);
