#pragma once

#include <CLI/CLI.hpp>
#include <functional>

namespace bv::tools {

/// Adds `bv admin ca`. Parsing one of its commands sets `run`, which must outlive `admin`.
void add_ca_commands(CLI::App& admin, std::function<int()>& run);

}  // namespace bv::tools
