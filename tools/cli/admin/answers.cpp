#include "tools/cli/admin/answers.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <cstdio>

#include "protocols/command_line/exit_codes.hpp"
#include "protocols/command_line/print_error.hpp"

namespace bv::tools {

void print_json(const boost::json::object& said) { std::printf("%s\n", boost::json::serialize(said).c_str()); }

void print_table(const std::vector<std::vector<std::string>>& rows) {
  std::vector<std::size_t> widths(rows.front().size());
  for (const auto& row : rows)
    for (std::size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  for (const auto& row : rows) {
    std::string line;
    for (std::size_t i = 0; i < row.size(); ++i) line += row[i] + std::string(widths[i] + 2 - row[i].size(), ' ');
    line.erase(line.find_last_not_of(' ') + 1);
    std::printf("%s\n", line.c_str());
  }
}

int give_up(const std::string& command, const error& why) {
  print_error("bv admin " + command, why);
  return why.kind == error_kind::invalid ? exit_usage : exit_failed;
}

}  // namespace bv::tools
