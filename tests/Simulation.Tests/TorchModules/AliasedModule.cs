using TorchSharp.Modules;
using static TorchSharp.torch;

namespace Starling.Simulation.Tests.TorchModules;

/// <summary>A classifier whose constant and changing buffers each have two names: a registered one, and that of their field.</summary>
internal sealed class AliasedModule : nn.Module<Tensor, Tensor>
{
    private readonly Scaler _scaler;
    private readonly BatchNorm1d _norm;
    private readonly Linear _head;

    public AliasedModule(int features, int classes)
        : base(nameof(AliasedModule))
    {
        _scaler = new(features);
        _norm = nn.BatchNorm1d(features);
        _head = nn.Linear(features, classes);
        register_module("scaler", _scaler);
        register_module("norm", _norm);
        RegisterComponents();
    }

    public override Tensor forward(Tensor input) => _head.call(_norm.call(_scaler.call(input)));

    private sealed class Scaler : nn.Module<Tensor, Tensor>
    {
        private readonly Tensor _factors;

        public Scaler(int features)
            : base(nameof(Scaler))
        {
            _factors = linspace(0.5, 1, features);
            RegisterComponents();
        }

        public override Tensor forward(Tensor input) => input.flatten(1) * _factors;
    }
}
