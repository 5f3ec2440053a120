namespace Starling.Algorithms.Codec;

/// <summary>
/// Names and types of the fields of a state, such as <c>Server(Vector X, Vector M)</c>: two programs can read each other's checkpoints
/// where it is the same.
/// </summary>
internal static class StateLayout
{
    public static string Describe(Type type)
    {
        if (!type.IsClass || type.GetMethod("<Clone>$") is null)
            return type.Name;
        var fields = type.GetConstructors().MaxBy(constructor => constructor.GetParameters().Length)!.GetParameters();
        return $"{type.Name.Split('`')[0]}({string.Join(", ", fields.Select(field => $"{Describe(field.ParameterType)} {field.Name}"))})";
    }
}
