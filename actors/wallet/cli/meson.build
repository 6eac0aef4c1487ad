# `bv ledger` and `bv model`. Models are trained in the client, so a node only stores them and scores.
command_sources += files(
  'ledger_command.cpp', 'ledger_sample.cpp', 'ledger_verify.cpp', 'model_command.cpp', 'model/examples.cpp',
  'model/logistic.cpp', 'model/metrics.cpp', 'model/model_commands.cpp', 'model/recorded_examples.cpp',
  'model/xgboost.cpp',
)
