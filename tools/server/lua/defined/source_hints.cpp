// Patterns are enough here, because a wrong hint only costs the explorer some attempts.
#include "tools/server/lua/defined/source_hints.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <string>
#include <vector>

namespace bv::repl {
namespace {

template <class Value>
void add_matches(std::set<Value>& found, const re2::RE2& pattern, re2::StringPiece text) {
  for (Value value; re2::RE2::FindAndConsume(&text, pattern, &value);) found.insert(value);
}

/// The same lines without comments and the contents of strings.
std::string without_comments_and_strings(const std::string& source) {
  static const re2::RE2 skipped(
      R"re(((?:--)?\[=*\[(?s:.*?)\]=*\]|--[^\n]*|"(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'))re");
  auto code = source;
  re2::StringPiece rest(source);
  for (re2::StringPiece match; re2::RE2::FindAndConsume(&rest, skipped, &match);) {
    const auto first = code.begin() + (match.data() - source.data());
    std::replace_if(
        first, first + static_cast<std::ptrdiff_t>(match.size()), [](char c) { return c != '\n'; }, '"');
  }
  return code;
}

/// The lines of a file that call a step method of `run`.
std::vector<std::string> step_lines_of(const rules_text& rules) {
  static const re2::RE2 step(R"(\brun:(call|try|all|try_all|race|wait|sleep|sleep_until)\s*[({"'])");
  std::vector<std::string> found;
  const auto source = without_comments_and_strings(rules.text);
  std::string_view rest = source;
  for (std::size_t index = 0; index < rules.lines.size() && !rest.empty(); ++index) {
    const auto line = rest.substr(0, rest.find('\n'));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (rules.lines[index] <= 0 || !re2::RE2::PartialMatch(re2::StringPiece(line.data(), line.size()), step)) continue;
    const auto module = rules.modules.find(index);
    found.push_back((module == rules.modules.end() ? rules.file : module->second) + ":" +
                    std::to_string(rules.lines[index]));
  }
  return found;
}

}  // namespace

void add_source_hints(sim::source_hints& hints, const rules_text& rules, std::string_view saga) {
  static const re2::RE2 word(R"(["']([\w.:/-]{1,40})["'])"), compared(R"([^\]\s]\s*[=~]=\s*["']([\w.:/-]{1,40})["'])"),
      role(R"(\broles\.(\w+))"), number(R"([^\w.\[](\d{1,9})\b)"), service(R"(\bhttp\s*\(\s*["']([\w.-]+)["'])"),
      child(R"(\bto_saga\s*\(\s*["'](\w+)["'])"), member(R"(\b(\w+)\.([A-Za-z_]\w*)\b[^(])"),
      not_a_payload("input|run|event|meta|math|string|table|json|fault|err");
  add_matches(hints.names, word, rules.text);
  add_matches(hints.texts, compared, rules.text);
  for (const char* const lua_type : {"boolean", "nil", "number", "string", "table"}) hints.texts.erase(lua_type);
  add_matches(hints.numbers, number, rules.text);
  add_matches(hints.roles, role, rules.text);
  if (saga.empty()) return;
  hints.step_lines[std::string(saga)] = step_lines_of(rules);
  add_matches(hints.services, service, rules.text);
  add_matches(hints.started_sagas, child, rules.text);
  re2::StringPiece rest(rules.text);
  for (std::string table, field; re2::RE2::FindAndConsume(&rest, member, &table, &field);)
    if (!re2::RE2::FullMatch(table, not_a_payload) && field != "events" && field != "json")
      hints.payload_fields[std::string(saga)].insert(field);
}

void drop_member_names(sim::source_hints& hints, const schema::aggregate_contract& type) {
  for (const auto* const members : {&type.command_root(), &type.event_root()})
    for (const auto& member : members->fields()) {
      hints.names.erase(member.name);
      hints.texts.erase(member.name);
    }
}

}  // namespace bv::repl
