#include <bitvelocity/app.hpp>

#include "actors/wallet/cli/subcommands.hpp"

namespace bv::apps {

app wallet() {
  return {.domains = {"payments", "providers", "bv_risk", "bv_models", "bv_fraud"},
          .calls_primary_service = true,
          .commands = {tools::add_ledger, tools::add_model_commands}};
}

}  // namespace bv::apps
