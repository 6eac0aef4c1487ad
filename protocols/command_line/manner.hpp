#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <string_view>

#include "base/entity_key.hpp"
#include "base/time.hpp"
#include "protocols/command_line/text/render.hpp"

namespace bv::tools {

/// What all one-shot commands share.
struct client_manner {
  std::string tenant = std::string(entity_key::default_tenant);
  std::chrono::milliseconds timeout = std::chrono::seconds(10);  ///< for each answer
  repl::display on;                                              ///< `json`: one object a line
  std::function<void(std::string_view)> write;                   ///< whole lines, to standard output
  std::function<void(std::string_view)> remark;  ///< for people, to standard error; a line without its end
  std::function<std::string()> fresh_id;         ///< that nobody else has
  std::function<timestamp()> now;
  std::string query_tenant = {};  ///< empty without `--tenant`: queries then run in the credential's tenant
};

}  // namespace bv::tools
