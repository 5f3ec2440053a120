namespace Starling.Training.Networks;

/// <summary>A network that has no gradient, and runs a client's whole local training itself.</summary>
internal interface IOwnTraining
{
    /// <summary>Returns the parameters after training from x, shape (d), on the loaded samples.</summary>
    Vector Fit(Vector x, LocalContext ctx);
}
