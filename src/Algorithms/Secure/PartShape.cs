using System.Reflection;

namespace Starling.Algorithms.Secure;

/// <summary>What an upload adds to the sum, as F numbers and V vectors in the order of its record's fields.</summary>
/// <param name="Numbers">F.</param>
/// <param name="Vectors">V.</param>
/// <param name="Split">Appends the numbers and the vectors of a part.</param>
/// <param name="Join">Makes a part of the next numbers and vectors.</param>
internal sealed record PartShape(
    int Numbers, int Vectors, Action<object, List<double>, List<Vector>> Split, Func<Queue<double>, Queue<Vector>, object> Join)
{
    /// <summary>The shape of a type; null unless it is made of <see cref="Vector"/>, <see cref="double"/> and records of these.</summary>
    /// <param name="type">The type of the parts.</param>
    /// <param name="vectorsInArray">Length of an array of vectors in it, where that is always the same; else null.</param>
    public static PartShape? From(Type type, int? vectorsInArray) => type switch
    {
        _ when type == typeof(double) => new(1, 0, (part, numbers, _) => numbers.Add((double)part), (numbers, _) => numbers.Dequeue()),
        _ when type == typeof(Vector) => new(0, 1, (part, _, vectors) => vectors.Add((Vector)part), (_, vectors) => vectors.Dequeue()),
        _ when type == typeof(Vector[]) && vectorsInArray is { } count => new(
            0, count, (part, _, vectors) => vectors.AddRange((Vector[])part),
            (_, vectors) => Enumerable.Range(0, count).Select(_ => vectors.Dequeue()).ToArray()),
        { IsAbstract: false, IsClass: true } when type.GetMethod("<Clone>$") is not null => OfRecord(type, vectorsInArray),
        _ => null,
    };

    private static PartShape? OfRecord(Type type, int? vectorsInArray)
    {
        var constructor = type.GetConstructors().MaxBy(candidate => candidate.GetParameters().Length)!;
        var (parameters, nullability) = (constructor.GetParameters(), new NullabilityInfoContext());
        PartShape[] fields = [.. parameters
            .Where(parameter => nullability.Create(parameter).ReadState != NullabilityState.Nullable)
            .Select(parameter => From(parameter.ParameterType, vectorsInArray)).OfType<PartShape>()];
        if (fields.Length < parameters.Length)
            return null;
        var properties = Array.ConvertAll(parameters, parameter => type.GetProperty(parameter.Name!)!);
        return new(
            fields.Sum(field => field.Numbers),
            fields.Sum(field => field.Vectors),
            (part, numbers, vectors) =>
            {
                for (var i = 0; i < fields.Length; i++)
                    fields[i].Split(properties[i].GetValue(part)!, numbers, vectors);
            },
            (numbers, vectors) => constructor.Invoke(Array.ConvertAll(fields, field => field.Join(numbers, vectors))));
    }
}
