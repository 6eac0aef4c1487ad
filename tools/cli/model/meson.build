# `bv model`: training, evaluation and import. They run in the client, so a node only stores and scores.
own_sources += files('examples.cpp', 'logistic.cpp', 'metrics.cpp', 'model_commands.cpp', 'recorded_examples.cpp', 'xgboost.cpp')
