#include "tools/cli/client/why_commands.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <map>

#include "base/schema/json/json.hpp"
#include "base/text/csv.hpp"
#include "base/text/split.hpp"
#include "base/text/text_file.hpp"
#include "protocols/identity/contracts/why.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::tools {
namespace {

using identity::explanation::ruling;

result<ruling> ask_why(rpc::node_client& node, const why_options& asked, const client_manner& how) {
  identity::explanation::why question{asked.who, asked.entity, asked.action, {}, {}};
  if (!asked.roles.empty()) question.roles = asked.roles;
  if (!asked.input.empty()) question.input = asked.input;
  BV_ASSIGN(const auto told,
            rpc::answer_to<bytes>(
                [&](auto answer) { node.ask_query(how.query_tenant, "Why", encode(question), answer); }, how.timeout));
  ruling found;
  return decode(told, found).map([&] { return found; });
}

std::string verdict_of(const ruling& it) { return (it.allowed ? "allowed" : "denied, " + it.code) + ": " + it.because; }

std::string in_small_letters(std::string text) {
  std::ranges::transform(text, text.begin(),
                         [](char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; });
  return text;
}

tl::unexpected<error> table_invalid(std::string why, const std::string& place) {
  return failure(error_kind::invalid, "table_invalid", std::move(why), place);
}

using columns = std::map<std::string, std::size_t>;

result<columns> read_head(const std::vector<csv_row>& rows, const std::string& file) {
  if (rows.size() < 2) return table_invalid("the table needs a header line and at least one row", file);
  const auto place = file + ":" + std::to_string(rows[0].line);
  columns found;
  for (std::size_t i = 0; i < rows[0].cells.size(); ++i) {
    const auto name = in_small_letters(rows[0].cells[i]);
    if (!name.empty() && (std::ranges::count(split("who entity action expect roles input note", ' '), name) == 0 ||
                          !found.emplace(name, i).second))
      return table_invalid("the columns are who, entity, action, expect, roles, input and note, each once; not " + name,
                           place);
  }
  for (const auto* needed : {"who", "entity", "action", "expect"})
    if (!found.contains(needed)) return table_invalid(std::string("there is no column ") + needed, place);
  return found;
}

}  // namespace

result<void> run_why(rpc::node_client& node, const why_options& asked, const client_manner& how) {
  BV_ASSIGN(const auto found, ask_why(node, asked, how));
  BV_ASSIGN(const auto as_json, schema::to_json(contract_of(identity::explanation::why{}).answer(), encode(found)));
  how.write(how.on.json
                ? as_json + "\n"
                : verdict_of(found) + "\n  rule:  " + found.rule + "\n  roles: " + join(found.roles, " ") + "\n");
  return found.allowed ? result<void>() : failure(error_kind::forbidden, "refused", asked.who + " is not permitted");
}

result<void> run_access_test(rpc::node_client& node, const std::string& file, const client_manner& how) {
  constexpr std::size_t size_bytes_max = std::size_t{16} << 20;
  BV_ASSIGN(const auto text, read_text_file(file, size_bytes_max));
  const auto rows = read_csv(text);
  if (!rows) return table_invalid(rows.error().message, file + ":" + rows.error().context);
  BV_ASSIGN(const auto named, read_head(*rows, file));
  std::size_t failed = 0;
  for (const auto& row : std::span(*rows).subspan(1)) {
    const auto place = file + ":" + std::to_string(row.line);
    const auto cell = [&](const char* name) {
      return named.contains(name) && named.at(name) < row.cells.size() ? row.cells[named.at(name)] : "";
    };
    const auto expected = in_small_letters(cell("expect"));
    if (expected.empty()) return table_invalid("expect must be allow, deny, or an error code", place);
    const auto found = ask_why(node, {cell("who"), cell("entity"), cell("action"), cell("roles"), cell("input")}, how);
    if (!found) return failure(found.error().kind, found.error().code, describe(found.error()), place);
    if (found->allowed ? expected == "allow" : expected == "deny" || expected == found->code) continue;
    ++failed;
    how.write((how.on.json
                   ? boost::json::serialize(boost::json::object{{"place", place},
                                                                {"expected", expected},
                                                                {"allowed", found->allowed},
                                                                {"code", found->code},
                                                                {"rule", found->rule}})
                   : place + ": expected " + expected + ", but " + verdict_of(*found) + " [" + found->rule + "]") +
              "\n");
  }
  const auto all = std::to_string(rows->size() - 1);
  if (failed > 0)
    return failure(error_kind::conflict, "not_as_expected",
                   std::to_string(failed) + " of " + all + " decisions are not as expected");
  how.write(how.on.json ? R"({"as_expected":)" + all + "}\n" : "all " + all + " decisions are as expected\n");
  return {};
}

}  // namespace bv::tools
