#pragma once

#include <string>

#include "protocols/graphql/run/limits.hpp"

namespace bv::graphql {

/// The table `[graphql]`. Its sockets are as `[websocket]` says, its streams as `[http]` does.
struct settings {
  bool enabled = true;
  bool graphiql = true;
  limits bounds = {};
  std::string persisted = {};   ///< a file with a JSON object: documents by their ids
  bool persisted_only = false;  ///< no other document is run
};

}  // namespace bv::graphql
