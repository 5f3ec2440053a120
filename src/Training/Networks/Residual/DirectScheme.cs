namespace Starling.Training.Networks.Residual;

/// <summary>
/// A convolution as a sum over its taps. A tile is an output position, and a plane is a tap. A position gives no row to the taps that
/// fall on padding, which on the smallest maps are most of them.
/// </summary>
internal sealed unsafe class DirectScheme<F> : ConvolutionScheme
    where F : struct, IFloats<F>
{
    private readonly Reach[] _planes;

    public DirectScheme(ConvolutionShape shape)
        : base(shape)
    {
        Reach[] taps = [.. Enumerable.Range(0, shape.Taps).Select(FindReach)];
        var first = Math.Max(0, Array.FindIndex(taps, tap => tap.Positions > 0));
        var last = Math.Max(0, Array.FindLastIndex(taps, tap => tap.Positions > 0));
        _planes = taps[first..(last + 1)];
        UsedTaps = (first, _planes.Length);
    }

    public override int PlaneCount => _planes.Length;

    public override (int First, int Count) UsedTaps { get; }

    /// <summary>The rows that a sample gives to all planes together.</summary>
    public long RowsPerSample => _planes.Sum(plane => (long)plane.Positions);

    public override int RowsOf(int plane, TileRange tiles) =>
        CountRowsBefore(_planes[plane], tiles.First + tiles.Count) - CountRowsBefore(_planes[plane], tiles.First);

    public override void ReadSources(bool isBackward, float* maps, TileRange tiles, in Planes into)
    {
        for (var plane = 0; plane < PlaneCount; plane++)
            MoveRows(maps, isInput: !isBackward, tiles, into, plane, toMaps: false);
    }

    public override void ReadDeltas(float* maps, TileRange tiles, int channel, in Planes into) =>
        ReadSources(isBackward: true, maps + channel, tiles, into);

    public override void Reset(bool isBackward, Span<float> maps) => maps.Clear();

    // An output gets its addends by ascending tap. An input gets them by ascending output position, which means by descending tap.
    public override void WriteResults(bool isBackward, in Planes products, TileRange tiles, int channel, float* maps, bool adds)
    {
        for (var i = 0; i < PlaneCount; i++)
            MoveRows(maps + channel, isInput: isBackward, tiles, products, isBackward ? PlaneCount - 1 - i : i, toMaps: true);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void MoveRun(float* inMap, nint mapStep, float* inPlane, in Planes planes, int count, bool toMaps)
    {
        nint columns = planes.Columns;
        nint stride = planes.Stride;
        for (; count > 0; count--, inMap += mapStep, inPlane += stride)
        {
            if (toMaps)
                Channels<F>.Add(inPlane, inMap, columns);
            else
                Channels<F>.Copy(inMap, inPlane, columns);
        }
    }

    private Reach FindReach(int tap)
    {
        var (row, column) = Math.DivRem(tap, Shape.Columns.Size);
        var rows = Shape.Rows.FindOutputs(row, Shape.Input.Height, Shape.Output.Height);
        var columns = Shape.Columns.FindOutputs(column, Shape.Input.Width, Shape.Output.Width);
        return new(row, column, rows, columns);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private int CountRowsBefore(in Reach reach, int tile)
    {
        var (sample, position) = Math.DivRem(tile, Shape.Output.Positions);
        var (y, x) = Math.DivRem(position, Shape.Output.Width);
        var rows = (sample * reach.Positions) + (reach.Rows.CountBelow(y) * reach.Columns.Length);
        return reach.Rows.Contains(y) ? rows + reach.Columns.CountBelow(x) : rows;
    }

    // Copies rows of the maps into a plane, or adds the rows of a plane to the maps.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void MoveRows(float* maps, bool isInput, TileRange tiles, in Planes planes, int plane, bool toMaps)
    {
        var reach = _planes[plane];
        var output = Shape.Output;
        var (sample, position) = Math.DivRem(tiles.First, output.Positions);
        var (y, x) = Math.DivRem(position, output.Width);
        var step = isInput ? (nint)Shape.Columns.Stride * Shape.Input.Channels : output.Channels;
        var row = 0;
        for (var rest = tiles.Count; rest > 0; rest -= output.Width - x, x = 0)
        {
            var left = Math.Max(x, reach.Columns.Start);
            var count = Math.Min(x + rest, reach.Columns.End) - left;
            if (count > 0 && reach.Rows.Contains(y))
            {
                var start = isInput
                    ? Shape.Input.IndexOf(sample, (int)Shape.Rows.InputOf(y, reach.Row), (int)Shape.Columns.InputOf(left, reach.Column))
                    : output.IndexOf(sample, y, left);
                MoveRun(maps + start, step, planes.Row(plane, row), planes, count, toMaps);
                row += count;
            }

            if (++y == output.Height)
            {
                y = 0;
                sample++;
            }
        }
    }

    /// <summary>A tap, and the rectangle of output positions for which it reads the map.</summary>
    private readonly record struct Reach(int Row, int Column, Interval Rows, Interval Columns)
    {
        public int Positions => Rows.Length * Columns.Length;
    }
}
