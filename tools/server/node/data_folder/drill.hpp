// A drill is a restored copy that runs with the production config and affects nothing outside its data directory.
#pragma once

#include <string>

#include "tools/server/node/config/config.hpp"

namespace bv::tools {

/// Only a drill may open a drill's directory, and it may open no other. Changes nothing.
/// Errors: `drill_required`, `not_a_drill`.
result<void> check_drill_folder(const std::string& data_dir, bool is_drill);

/// Makes it the config of a single node without a region or a bucket. local::isolate_process() blocks the rest.
void adapt_to_drill(node_config& config);

}  // namespace bv::tools
