using Xunit;

namespace Starling.Testing;

/// <summary>
/// Reads what a run wrote for TensorBoard and MLflow with Python's protobuf and YAML packages, and compares it with its metrics.csv and
/// experiment.yaml.
/// </summary>
public static class ExportReader
{
    private const string Script =
        """
        import collections, csv, datetime, glob, os, struct, yaml
        from google.protobuf import descriptor_pb2, message_factory

        rows = list(csv.DictReader(open("metrics.csv")))
        cells = [(name, int(row["round"]), float(cell)) for row in rows for name, cell in row.items()
                 if cell and name not in ("round", "state_hash")]

        proto = descriptor_pb2.FileDescriptorProto(name="event.proto", syntax="proto3")
        def message(name, *fields):
            proto.message_type.add(name=name, field=[descriptor_pb2.FieldDescriptorProto(
                name=field, number=number, type=kind, type_name=of, label=label) for field, number, kind, of, label in fields])
        message("Value", ("tag", 1, 9, None, 1), ("simple_value", 2, 2, None, 1))
        message("Summary", ("value", 1, 11, "Value", 3))
        message("Event", ("wall_time", 1, 1, None, 1), ("step", 2, 3, None, 1), ("file_version", 3, 9, None, 1), ("summary", 5, 11, "Summary", 1))
        Event = message_factory.GetMessages([proto])["Event"]

        def checksum(data):
            crc = 0xFFFFFFFF
            for byte in data:
                crc ^= byte
                for _ in range(8):
                    crc = crc >> 1 ^ 0x82F63B78 * (crc & 1)
            crc ^= 0xFFFFFFFF
            return ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF

        [path] = glob.glob("*tfevents*")
        data, events = open(path, "rb").read(), []
        while data:
            length, check = struct.unpack("<QI", data[:12])
            content, [check2] = data[12:12 + length], struct.unpack("<I", data[12 + length:16 + length])
            assert (check, check2) == (checksum(data[:8]), checksum(content))
            events.append(Event.FromString(content))
            data = data[16 + length:]
        assert events[0].file_version == "brain.Event:2"
        single = lambda value: struct.unpack("f", struct.pack("f", value))[0]
        assert [(v.tag, e.step, v.simple_value) for e in events[1:] for v in e.summary.value] == [(n, s, single(v)) for n, s, v in cells]
        times = [event.wall_time for event in events]
        assert times == sorted(times) and abs(times[-1] - datetime.datetime.now().timestamp()) < 3600

        here = os.getcwd()
        stores = glob.glob("../../mlruns/*/*/meta.yaml")
        [(folder, meta)] = [(os.path.dirname(path), meta) for path in stores for meta in [yaml.safe_load(open(path))]
                            if meta["run_name"] == here.split("/")[-1]]
        assert meta["artifact_uri"] == "file://" + os.path.abspath(folder + "/artifacts")
        assert open(folder + "/artifacts/metrics.csv").read() == open("metrics.csv").read()
        experiment = yaml.safe_load(open(folder + "/../meta.yaml"))
        assert experiment["name"] == here.split("/")[-2] and experiment["lifecycle_stage"] == meta["lifecycle_stage"] == "active"
        assert experiment["experiment_id"] == meta["experiment_id"] == folder.split("/")[-2] and int(meta["experiment_id"]) < 1 << 63
        assert meta["run_id"] == meta["run_uuid"] == folder.split("/")[-1] and len(meta["run_id"]) == 32
        assert meta["run_name"] == open(folder + "/tags/mlflow.runName").read() == here.split("/")[-1]
        assert meta["status"] == 3 and meta["start_time"] <= meta["end_time"]

        metrics = collections.defaultdict(list)
        for name, step, value in cells:
            metrics[name].append((value, step))
        assert sorted(metrics) == sorted(os.listdir(folder + "/metrics"))
        for name in metrics:
            lines = [line.split(" ") for line in open(f"{folder}/metrics/{name}").read().splitlines()]
            assert [(float(value), int(step)) for _, value, step in lines] == metrics[name]
            assert all(meta["start_time"] <= int(time) <= meta["end_time"] for time, _, _ in lines)

        def flat(node, path=""):
            for key, value in node.items():
                yield from flat(value, path + key + ".") if isinstance(value, dict) else [(path + key, value)]
        texts = {name: open(f"{folder}/params/{name}").read() for name in os.listdir(folder + "/params")}
        assert {name: yaml.safe_load(text) for name, text in texts.items()} == dict(flat(yaml.safe_load(open("experiment.yaml"))))
        print(len(rows))
        """;

    /// <summary>Why it cannot read here, or null.</summary>
    public static string? Missing { get; } =
        NumPy.Missing ?? TestPython.Missing(("google/protobuf", "python3-protobuf"), ("yaml", "python3-yaml"));

    /// <summary>Checks everything of a complete run that has both exports.</summary>
    /// <param name="directory">The run directory.</param>
    /// <param name="rounds">How many rounds it must have.</param>
    public static void Check(string directory, int rounds) => Assert.Equal($"{rounds}", NumPy.Run(directory, Script));
}

/// <summary>A test that reads what a run wrote for TensorBoard and MLflow.</summary>
public sealed class ExportFactAttribute() : ToolFactAttribute(ExportReader.Missing, onEveryPython: true);

/// <summary>A test with data that reads what a run wrote for TensorBoard and MLflow.</summary>
public sealed class ExportTheoryAttribute() : ToolTheoryAttribute(ExportReader.Missing, onEveryPython: true);
