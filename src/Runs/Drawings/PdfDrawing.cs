using System.Text.RegularExpressions;
using PdfSharp.Drawing;
using PdfSharp.Pdf;

namespace Starling.Runs.Drawings;

/// <summary>Writes a drawing as a PDF of one page with embedded fonts, as publishers require. Equal drawings give equal bytes.</summary>
internal static partial class PdfDrawing
{
    /// <summary>The bytes of the file.</summary>
    public static byte[] Write(Drawing drawing)
    {
        using var document = new PdfDocument();
        (document.Info.Creator, document.Info.CreationDate) = ("Starling", DateTime.UnixEpoch);
        document.Internals.FirstDocumentID = document.Internals.SecondDocumentID = "Starling  figure";
        var page = document.AddPage();
        (page.Width, page.Height) = (XUnit.FromPoint(drawing.Width), XUnit.FromPoint(drawing.Height));
        using (var graphics = XGraphics.FromPdfPage(page))
            Draw(graphics, new Group(drawing.Shapes));
        using var file = new MemoryStream();
        document.Save(file);
        return WithoutRandomNames(file.ToArray());
    }

    private static void Draw(XGraphics graphics, Shape shape)
    {
        var state = graphics.Save();
        switch (shape)
        {
            case Line line:
                graphics.DrawLines(PenOf(line.Pen), PointsOf(line.Points));
                break;
            case Area area:
                graphics.DrawPolygon(BrushOf(area.Colour, area.Opacity), PointsOf(area.Points), XFillMode.Winding);
                break;
            case Boxes boxes:
                graphics.DrawRectangles(BrushOf(boxes.Colour, boxes.Opacity), Array.ConvertAll(boxes.Items, RectOf));
                break;
            case Dot(var (x, y), var radius, var colour):
                graphics.DrawEllipse(BrushOf(colour), x - radius, y - radius, 2 * radius, 2 * radius);
                break;
            case Label { Text: not "" } label:
                if (label.IsVertical)
                    graphics.RotateAtTransform(-90, new(label.X, label.Y));
                var (text, font) = (FigureFont.Printable(label.Text), label.IsTitle ? FigureFont.Bold : FigureFont.Regular);
                var shift = graphics.MeasureString(text, font).Width * label.Anchor switch { Anchor.Start => 0, Anchor.End => 1, _ => 0.5 };
                graphics.DrawString(text, font, BrushOf(label.Colour), label.X - shift, label.Y);
                break;
            case Group group:
                graphics.TranslateTransform(group.Offset.X, group.Offset.Y);
                if (group.Clip is { } clip)
                    graphics.IntersectClip(RectOf(clip));
                foreach (var inner in group.Shapes)
                    Draw(graphics, inner);
                break;
        }

        graphics.Restore(state);
    }

    // PDFsharp measures dashes in line widths.
    private static XPen PenOf(Pen line)
    {
        var pen = new XPen(ColourOf(line.Colour), line.Thickness) { LineJoin = XLineJoin.Round };
        if (line.Dashes.Length > 0)
            pen.DashPattern = [.. line.Dashes.Select(length => length / line.Thickness)];
        return pen;
    }

    private static XSolidBrush BrushOf(string colour, double opacity = 1) => new(ColourOf(colour, opacity));

    private static XRect RectOf(Box box) => new(box.X, box.Y, box.Width, box.Height);

    private static XPoint[] PointsOf(Point[] points) => [.. points.Select(point => new XPoint(point.X, point.Y))];

    private static XColor ColourOf(string colour, double opacity = 1)
    {
        var rgb = Convert.FromHexString(colour.AsSpan(1));
        return XColor.FromArgb((int)Math.Round(255 * opacity), rgb[0], rgb[1], rgb[2]);
    }

    // PDFsharp has no option for the random names of font subsets and metadata. Their lengths must stay, because offsets refer to them.
    private static byte[] WithoutRandomNames(byte[] pdf)
    {
        var text = Uuid().Replace(Encoding.Latin1.GetString(pdf), $"{Guid.Empty}");
        var hash = SHA256.HashData(Encoding.Latin1.GetBytes(SubsetTag().Replace(text, "")));
        return Encoding.Latin1.GetBytes(SubsetTag().Replace(text, string.Concat(hash[..6].Select(part => (char)('A' + (part % 26))))));
    }

    [GeneratedRegex("(?<=uuid:)[0-9a-f-]{36}")]
    private static partial Regex Uuid();

    [GeneratedRegex(@"(?<=/)[A-Z]{6}(?=\+Liberation)")]
    private static partial Regex SubsetTag();
}
