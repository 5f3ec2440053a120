namespace Starling.Testing;

/// <summary>A test that needs Debian's package dataset-fashion-mnist.</summary>
public sealed class FashionMnistFactAttribute() : ToolFactAttribute(
    Needs.Tool(Directory.Exists("/usr/share/datasets/fashion-mnist"), "Fashion-MNIST is not installed: apt-get install dataset-fashion-mnist"));
