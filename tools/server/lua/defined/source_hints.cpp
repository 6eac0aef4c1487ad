// Patterns are enough here, because a wrong hint only costs the explorer some attempts.
#include "tools/server/lua/defined/source_hints.hpp"

#include <re2/re2.h>

#include <string>

namespace bv::repl {
namespace {

template <class Value>
void add_matches(std::set<Value>& found, const re2::RE2& pattern, re2::StringPiece text) {
  for (Value value; re2::RE2::FindAndConsume(&text, pattern, &value);) found.insert(value);
}

}  // namespace

void add_source_hints(sim::source_hints& hints, const rules_text& rules, std::string_view saga) {
  static const re2::RE2 word(R"(["']([\w.:/-]{1,40})["'])"), compared(R"([^\]\s]\s*[=~]=\s*["']([\w.:/-]{1,40})["'])"),
      number(R"([^\w.\[](\d{1,9})\b)"), service(R"(\bhttp\s*\(\s*["']([\w.-]+)["'])"),
      child(R"(\bto_saga\s*\(\s*["'](\w+)["'])"), member(R"(\b(\w+)\.([A-Za-z_]\w*)\b[^(])"),
      not_a_payload("input|run|event|meta|math|string|table|json|fault|err");
  add_matches(hints.names, word, rules.text);
  add_matches(hints.texts, compared, rules.text);
  add_matches(hints.numbers, number, rules.text);
  if (saga.empty()) return;
  add_matches(hints.services, service, rules.text);
  add_matches(hints.started_sagas, child, rules.text);
  re2::StringPiece rest(rules.text);
  for (std::string table, field; re2::RE2::FindAndConsume(&rest, member, &table, &field);)
    if (!re2::RE2::FullMatch(table, not_a_payload) && field != "events" && field != "json")
      hints.payload_fields[std::string(saga)].insert(field);
}

}  // namespace bv::repl
