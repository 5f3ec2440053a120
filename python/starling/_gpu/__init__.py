"""A worker's GPU: the engine's vectors on it, their operations, gradient steps, lanes, and the timing of `starling doctor`."""
