// Runs given/when/then tests that are written in Lua, without a node (docs/develop/lua-tests.md).
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "base/result.hpp"
#include "sagas/engine/domain.hpp"

namespace bv::repl {

struct test_result {
  std::string name;
  std::optional<error> fault;  ///< its message starts with the file and the line
};

struct test_file_options {
  std::string module_directory;
  std::string filter;                                ///< only tests whose name contains it run
  std::function<void(std::string line)> print;       ///< for print() and log() in the file and its modules
  std::function<void(const test_result&)> finished;  ///< called after each test
};

/// Runs the tests of a file in their order, on the definitions of `domains`. The error is why the file does not load.
result<void> run_test_file(const std::string& path, const std::vector<domain>& domains,
                           const test_file_options& options);

}  // namespace bv::repl
