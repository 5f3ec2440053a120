using System.Globalization;
using Starling.Joining;
using Starling.Training.Data;

// Starling.Load URL FIRST COUNT [CSV]: the external clients FIRST to FIRST + COUNT − 1 of the experiment that waits on the server, each on a
// connection of its own. The exit code is 1 if any of them was lost or any reply was not accepted. With a file of samples
// they are Starling's own clients, which train on it and take part in secure sums.
if (args is not [var url, var first, var count, .. var data] || data.Length > 1)
{
    Console.Error.WriteLine("usage: Starling.Load URL FIRST COUNT [CSV]");
    return 2;
}

var numbers = Enumerable.Range(int.Parse(first, CultureInfo.InvariantCulture), int.Parse(count, CultureInfo.InvariantCulture));
if (data is [var path])
    return await Join(path);
LoadClient[] clients = [.. numbers.Select(number => new LoadClient(new(url), number))];
var ends = await Task.WhenAll(clients.Select(client => client.Run()));
foreach (var end in ends.GroupBy(end => end).OrderBy(group => group.Key, StringComparer.Ordinal))
    Console.WriteLine($"{end.Count()} clients: {end.Key}");
Console.WriteLine($"{clients.Sum(client => client.Accepted)} replies accepted, {clients.Sum(client => client.Excluded)} excluded");
return Array.TrueForAll(ends, end => end == "complete") && Array.TrueForAll(clients, client => client.Excluded == 0) ? 0 : 1;

async Task<int> Join(string file)
{
    var states = Directory.CreateTempSubdirectory("starling-load-");
    var none = Dataset.Empty(new(Features: 1, Classes: 0, Image: null));
    var requests = numbers.Select(number => new JoinRequest(new(url), "", number, none, states.FullName) { DataFile = file });
    var joined = await Task.WhenAll(requests.Select(request => new Joiner(request).Run(default)));
    states.Delete(recursive: true);
    foreach (var (end, clients) in joined.CountBy(end => end))
        Console.WriteLine($"{clients} clients: {end.Reason}, {end.Message}");
    return Array.TrueForAll(joined, end => end.Reason == JoinEndReason.Complete) ? 0 : 1;
}
