using System.Collections.Concurrent;
using System.Reflection;
using Xunit.Abstractions;
using Xunit.Sdk;

namespace Starling.Testing;

/// <summary>
/// xUnit with a time limit for each test and class fixture: STARLING_TEST_SECONDS, or ten minutes. A thread cannot be aborted, so a hang ends
/// the test host, which first prints its name. The test platform's own hang detection would add a tenth to the quick suite's time.
/// </summary>
public sealed class TimeLimitFramework(IMessageSink diagnostics) : XunitTestFramework(diagnostics)
{
    protected override ITestFrameworkExecutor CreateExecutor(AssemblyName assemblyName) =>
        new Executor(assemblyName, SourceInformationProvider, DiagnosticMessageSink);

    private sealed class Executor(AssemblyName assembly, ISourceInformationProvider sources, IMessageSink diagnostics)
        : XunitTestFrameworkExecutor(assembly, sources, diagnostics)
    {
        protected override void RunTestCases(
            IEnumerable<IXunitTestCase> testCases, IMessageSink executionMessageSink, ITestFrameworkExecutionOptions executionOptions) =>
            base.RunTestCases(testCases, new Watchdog(executionMessageSink), executionOptions);
    }

    private sealed class Watchdog(IMessageSink runner) : Xunit.LongLivedMarshalByRefObject, IMessageSink
    {
        private readonly int _seconds = int.TryParse(Environment.GetEnvironmentVariable("STARLING_TEST_SECONDS"), out var given) ? given : 600;

        // The tests of a collection run one after another, so each collection needs one timer.
        private readonly ConcurrentDictionary<Guid, Timer> _timers = [];

        public bool OnMessage(IMessageSinkMessage message)
        {
            switch (message)
            {
                case ITestStarting starting:
                    Watch(starting.TestCollection, starting.Test.DisplayName);
                    break;
                case ITestClassMessage between and (ITestClassStarting or ITestFinished):
                    Watch(between.TestCollection, $"A fixture of {between.TestClass.Class.Name}");
                    break;
                case ITestCollectionFinished finished:
                    StopWatching(finished.TestCollection);
                    break;
            }

            return runner.OnMessage(message);
        }

        private void Watch(ITestCollection collection, string name)
        {
            StopWatching(collection);
            _timers[collection.UniqueID] = new(_ => EndHost(name), null, TimeSpan.FromSeconds(_seconds), Timeout.InfiniteTimeSpan);
        }

        private void StopWatching(ITestCollection collection)
        {
            if (_timers.TryRemove(collection.UniqueID, out var timer))
                timer.Dispose();
        }

        private void EndHost(string name)
        {
            if (System.Diagnostics.Debugger.IsAttached)
                return;
            Console.Error.WriteLine($"{name} has not ended after {_seconds} seconds.");
            TestProcess.KillAll();
            Environment.Exit(1);
        }
    }
}
