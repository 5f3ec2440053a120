"""Federated logistic regression with scikit-learn, on the breast cancer dataset that it ships. PyTorch is not needed."""
import numpy as np
from sklearn.datasets import load_breast_cancer
from sklearn.linear_model import SGDClassifier
from sklearn.metrics import log_loss, roc_auc_score

import starling


class Diagnosis(starling.Client):
    epochs: int = 2

    def data(self, train):
        x, y = load_breast_cancer(return_X_y=True)
        return list(zip((x - x[:400].mean(0)) / x[:400].std(0), y))[slice(400) if train else slice(400, None)]

    def labels(self, data):
        return [y for _, y in data]

    def parameters(self):
        return [np.zeros((1, 30)), np.zeros(1)]

    def fit(self, parameters, samples, config):
        model = SGDClassifier("log_loss", learning_rate="constant", eta0=config["rate"], random_state=config["seed"])
        model.coef_, model.intercept_ = parameters
        for _ in range(self.epochs):
            model.partial_fit(*zip(*samples), classes=[0, 1])
        return [model.coef_, model.intercept_], len(samples), {}

    def evaluate(self, parameters, samples, config):
        x, y = map(np.array, zip(*samples))
        p = 1 / (1 + np.exp(-x @ parameters[0][0] - parameters[1]))
        auc = roc_auc_score(y, p) if 0 < y.mean() < 1 else np.nan       # a client may have only one class
        return log_loss(y, p, labels=[0, 1]), len(y), {"accuracy": np.mean((p > 0.5) == y), "auc": auc}


EXPERIMENT = dict(
    name="scikit", rounds=10, model={"kind": Diagnosis}, algorithm={"name": "fedavg"}, local={"learning_rate": 0.01},
    data={"source": Diagnosis, "clients": 5, "partition": {"kind": "dirichlet", "alpha": 0.5}},
)

if __name__ == "__main__":
    run = starling.run(EXPERIMENT)
    print(f"accuracy {run['test_accuracy'][-1]:.3f}, AUC {run['test_auc'][-1]:.3f}")
