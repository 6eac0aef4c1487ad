#pragma once

#include <boost/json/serialize.hpp>
#include <string>
#include <vector>

#include "tests/tools/server/lua/interpreter/pretend_node.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::test {

/// A session on a pretended node; what was printed, as JSON, a line for each print.
struct scripts {
  explicit scripts(repl::session_options how = {}) : lua(node, with_print(std::move(how))) {}

  repl::session_options with_print(repl::session_options how) {
    how.print = [this](const std::vector<boost::json::value>& said) {
      std::string line;
      for (const auto& one : said) line.append(line.empty() ? "" : " ").append(boost::json::serialize(one));
      printed.push_back(line);
    };
    return how;
  }

  /// What the chunk printed, or `code: message` of its error.
  std::string run(std::string_view chunk) {
    printed.clear();
    const auto outcome = lua.evaluate(chunk);
    if (!outcome) return outcome.error().code + ": " + outcome.error().message;
    std::string all;
    for (const auto& line : printed) all.append(all.empty() ? "" : "\n").append(line);
    return all;
  }
  /// As run(); the error's code alone.
  std::string code(std::string_view chunk) {
    const auto outcome = lua.evaluate(chunk);
    return outcome ? "" : outcome.error().code;
  }

  pretend_node node;
  std::vector<std::string> printed;
  repl::session lua;
};

}  // namespace bv::test
