# Builds Starling if its sources have changed, then runs it. This is the PowerShell counterpart of ./starling:
#
#   .\starling.ps1 run examples/quickstart.yaml     any command of the tool; .\starling.ps1 --help lists them
#   .\starling.ps1 test                             the quick test suite
#
# It needs the .NET 11 SDK and, for the first build, network access to download NuGet packages.
# Set $env:StarlingDevice = 'cuda' to build for NVIDIA GPUs.

$root = $PSScriptRoot
$state = Join-Path $root '.starling'
$toolDirectory = Join-Path $state 'tool'
$tool = Join-Path $toolDirectory 'starling.dll'
$stamp = Join-Path $state 'built'
$device = if ($env:StarlingDevice) { $env:StarlingDevice } else { 'cpu' }
$toolOptions = '--artifacts-path', (Join-Path $state 'build'), '-nologo', '-nodeReuse:false', '-p:StarlingTool=true', "-p:StarlingDevice=$device"

function Stop-Starling([string] $Message) {
  [Console]::Error.WriteLine("starling: $Message")
  exit 1
}

function Assert-Sdk {
  $found = @(if (Get-Command dotnet -ErrorAction Ignore) { dotnet --list-sdks | ForEach-Object { $_.Split(' ')[0] } })
  if (-not ($found -like '11.*')) {
    Stop-Starling ("the .NET 11 SDK is missing (found: $(if ($found) { $found } else { 'none' })). Install it from " +
      "https://dotnet.microsoft.com/download/dotnet/11.0 and make sure that 'dotnet' is on your PATH.")
  }
}

function Get-SourceFile([IO.DirectoryInfo] $Directory, [string] $Pattern) {
  if (-not $Directory.Exists) { return }
  $Directory.GetFiles($Pattern)
  foreach ($inner in $Directory.GetDirectories()) {
    if ($inner.Name -notin 'bin', 'obj') { Get-SourceFile $inner $Pattern }
  }
}

# The device, and every file that the build reads with the time of its last change.
function Get-BuildInput {
  $files = @(Get-SourceFile (Join-Path $root 'src') '*') + @(Get-SourceFile (Join-Path $root 'python/starling') '*.py') +
    @(Get-SourceFile (Join-Path $root 'examples/python/core') '*.py') +
    @(([IO.DirectoryInfo] $root).GetFiles() | Where-Object Name -Match '\.(props|targets)$|^global\.json$|^\.editorconfig$')
  "$device`n" + (@(foreach ($file in $files) { "$($file.FullName) $($file.LastWriteTimeUtc.Ticks)" }) -join "`n")
}

function Get-Built { if ([IO.File]::Exists($tool) -and [IO.File]::Exists($stamp)) { [IO.File]::ReadAllText($stamp) } else { '' } }

# The lock is released when its process ends, however that happens.
function Wait-BuildLock {
  $path = Join-Path $state 'lock'
  while ($true) {
    try {
      $null = [IO.Directory]::CreateDirectory($state)
      return [IO.File]::Open($path, 'OpenOrCreate', 'ReadWrite', 'None')
    } catch {
      $isHeld = $_.Exception.InnerException -is [IO.IOException] -and [IO.File]::Exists($path)
      if (-not $isHeld) { Stop-Starling "cannot write to $root. Starling is built in that directory, so it must be writable." }
      Start-Sleep -Seconds 1
    }
  }
}

function Publish-Tool {
  [Console]::Error.WriteLine('starling: building (the first time takes a few minutes)')
  $inputs = Get-BuildInput
  # The CPU and CUDA versions of libtorch have files of the same name, which a build would not replace.
  if ((Get-Built).Split("`n")[0] -ne $device -and [IO.Directory]::Exists($toolDirectory)) {
    [IO.File]::Delete($stamp)
    Remove-Item -LiteralPath $toolDirectory -Recurse -Force -ErrorAction Stop
  }

  $project = Join-Path $root 'src/Client/Starling.Client.csproj'
  $output = dotnet publish $project -v minimal -o $toolDirectory @toolOptions
  if ($LASTEXITCODE -eq 0) { return [IO.File]::WriteAllText($stamp, $inputs) }
  $log = Join-Path $state 'build.log'
  [IO.File]::WriteAllText($log, $output -join "`n")
  if ($output -match 'NU1301|NU1801') {
    Stop-Starling ('NuGet packages could not be downloaded. Check the network, or add another package source with ' +
      "'dotnet nuget add source'. See $log for details.")
  }

  [Console]::Error.WriteLine($output -join "`n")
  Stop-Starling 'the build failed (see above).'
}

# PowerShell passes 8,64 as an array, and leaves patterns such as runs/*/* to the program.
function Expand-Argument($Argument) {
  $text = @(foreach ($item in $Argument) { $item.psobject.ToString() }) -join ','
  $paths = @(if ($text -match '^[^-=][^=]*$' -and $text -match '[*?]') { Resolve-Path $text -Relative -ErrorAction Ignore })
  if ($paths) { $paths } else { $text }
}

if ($device -cnotin 'cpu', 'cuda') { Stop-Starling "StarlingDevice is '$device'. Set it to cpu or cuda." }
$isTest = $args.Count -gt 0 -and $args[0] -eq 'test'
if ($isTest -and $args.Count -gt 1) {
  Get-Content -LiteralPath (Join-Path $root 'tests/runner/fallback-usage.txt')
  if ($args[1] -in '-h', '--help') { exit 0 }
  exit 2
}

if ((Get-Built) -cne (Get-BuildInput)) {
  Assert-Sdk
  $lock = Wait-BuildLock
  try {
    if ((Get-Built) -cne (Get-BuildInput)) { Publish-Tool }
  } finally {
    $lock.Dispose()
  }
}

if (-not (Get-Command dotnet -ErrorAction Ignore)) { Assert-Sdk }
if ($isTest) {
  # The tests are built with the tool's settings and in its directory, so that src is compiled once for both.
  # The terminal logger would show every line that the tests' servers log.
  dotnet test (Join-Path $root 'Starling.slnx') -c Release --filter 'Category!=Slow' '-tl:off' --environment "STARLING_TEST_TOOL=$tool" @toolOptions
  exit $LASTEXITCODE
}

$arguments = @(foreach ($argument in $args) { Expand-Argument $argument })
dotnet $tool @arguments
exit $LASTEXITCODE
