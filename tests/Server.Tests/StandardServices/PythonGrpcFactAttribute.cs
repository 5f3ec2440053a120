namespace Starling.Server.Tests.StandardServices;

/// <summary>A test that needs gRPC for Python.</summary>
public sealed class PythonGrpcFactAttribute() : ToolFactAttribute(
    TestPython.Missing(("grpc", "python3-grpcio"), ("google/protobuf", "python3-protobuf")), onEveryPython: true);
