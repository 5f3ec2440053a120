using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

/// <summary>
/// An MSBuild task that writes each distinct licence text once, below the components that it covers. MSBuild compiles this file against
/// .NET Standard 2.0, and it is not part of the program.
/// </summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private readonly List<(string Title, string Text)> _notices = new();

    /// <summary>The published files that come from NuGet packages.</summary>
    [Required]
    public ITaskItem[] PackageFiles { get; set; }

    /// <summary>The licence files of other components, each with the metadata <c>Title</c>.</summary>
    [Required]
    public ITaskItem[] Components { get; set; }

    /// <summary>The directory with the text of each licence, named by its SPDX identifier.</summary>
    [Required]
    public string LicenceDirectory { get; set; }

    /// <summary>The full path of the file to write.</summary>
    [Required]
    public string OutputFile { get; set; }

    public override bool Execute()
    {
        foreach (var component in Components)
            AddFile(component.GetMetadata("Title"), component.ItemSpec);
        var packages = PackageFiles.GroupBy(file => file.GetMetadata("NuGetPackageId"));
        foreach (var package in packages.OrderBy(package => package.Key, StringComparer.Ordinal))
            AddPackage(FindSpecification(package.First().ItemSpec));

        var output = new StringBuilder("This build of Starling contains the following components. Each group is followed by its terms.\n");
        foreach (var group in _notices.GroupBy(notice => notice.Text, notice => notice.Title))
            output.Append($"\n{new string('=', 100)}\n{string.Join("\n", group.Distinct())}\n{new string('-', 100)}\n{group.Key}\n");
        File.WriteAllText(OutputFile, output.ToString());
        return true;
    }

    private static string FindSpecification(string packageFile)
    {
        var directory = Path.GetDirectoryName(packageFile);
        while (Directory.GetFiles(directory, "*.nuspec").Length == 0)
            directory = Path.GetDirectoryName(directory);
        return Directory.GetFiles(directory, "*.nuspec")[0];
    }

    private void AddPackage(string specification)
    {
        var fields = XDocument.Load(specification).Descendants().ToLookup(field => field.Name.LocalName, field => field.Value);
        var id = fields["id"].First();
        var copyright = fields["copyright"].FirstOrDefault() ?? "Copyright its authors";
        var title = $"{id} {fields["version"].First()}, by {fields["authors"].First()}. {copyright}";
        var ownFiles = Directory.GetFiles(Path.GetDirectoryName(specification))
            .Where(path => Regex.IsMatch(Path.GetFileName(path), "^(licen[cs]e|notice|third.?party)", RegexOptions.IgnoreCase));
        foreach (var path in ownFiles.OrderBy(path => path, StringComparer.Ordinal))
            AddFile(title, path);

        var expression = fields["license"].FirstOrDefault() ?? "";
        var choices = Regex.Split(expression, " OR ").Select(name => Path.Combine(LicenceDirectory, $"{name}.txt"));
        if (choices.FirstOrDefault(File.Exists) is { } licence)
            AddFile(title, licence);
        else
            _notices.Add((title, $"The licence is not included. See {fields["licenseUrl"].FirstOrDefault()}"));
    }

    private void AddFile(string title, string path) => _notices.Add((title, File.ReadAllText(path).Replace("\r\n", "\n").Trim('\n')));
}
