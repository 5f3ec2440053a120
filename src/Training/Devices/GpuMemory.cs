namespace Starling.Training.Devices;

/// <summary>Asks NVIDIA's driver for the memory of a GPU. This works for libtorch and for Python workers, and creates no context.</summary>
internal static unsafe class GpuMemory
{
    /// <summary>Returns the total memory in bytes, or null if there is no driver or no such GPU.</summary>
    /// <param name="gpu">Its index, as in cuda:N.</param>
    public static long? ReadTotalBytes(int gpu)
    {
        var library = OperatingSystem.IsWindows() ? "nvcuda.dll" : "libcuda.so.1";
        if (!NativeLibrary.TryLoad(library, out var driver)
            || !NativeLibrary.TryGetExport(driver, "cuInit", out var initialise)
            || !NativeLibrary.TryGetExport(driver, "cuDeviceGet", out var getDevice)
            || !NativeLibrary.TryGetExport(driver, "cuDeviceTotalMem_v2", out var getMemory))
            return null;

        int device;
        nuint bytes = 0;
        var succeeded = ((delegate* unmanaged<uint, int>)initialise)(0) == 0
            && ((delegate* unmanaged<int*, int, int>)getDevice)(&device, gpu) == 0
            && ((delegate* unmanaged<nuint*, int, int>)getMemory)(&bytes, device) == 0;
        return succeeded ? (long)bytes : null;
    }
}
