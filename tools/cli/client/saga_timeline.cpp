#include "tools/cli/client/saga_timeline.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <iterator>
#include <utility>

#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/sagas/saga_timeline.hpp"
#include "protocols/command_line/text/plain_text.hpp"
#include "protocols/rpc/named.hpp"
#include "protocols/rpc/waiting.hpp"

namespace bv::tools {
namespace {

namespace saga_timeline = sagas::saga_timeline;

constexpr std::size_t page_entries_max = 200;  ///< the contract's

result<saga_timeline::bv_saga_timeline> read_timeline(rpc::node_client& node, const saga_show_options& what,
                                                      const client_manner& how) {
  BV_ASSIGN(const auto* query, rpc::find_query(node, "GetBvSagaTimeline"));
  saga_timeline::bv_saga_timeline whole;
  do {
    const saga_timeline::get_bv_saga_timeline parameters{
        what.id, static_cast<std::uint32_t>(std::min(what.count_max - whole.items.size(), page_entries_max)),
        whole.next_cursor};
    const auto ask = [&](rpc::answer_handler<bytes> answer) {
      node.ask_query(how.query_tenant, query->name(), encode(parameters), std::move(answer));
    };
    BV_ASSIGN(const auto message, rpc::answer_to<bytes>(ask, how.timeout));
    saga_timeline::bv_saga_timeline page;
    BV_TRY(decode(message, page));
    if (!parameters.cursor) {
      whole = std::move(page);
      continue;
    }
    std::ranges::move(page.items, std::back_inserter(whole.items));
    whole.next_cursor = page.next_cursor;
    whole.older_dropped = page.older_dropped;
  } while (whole.next_cursor && whole.items.size() < what.count_max);
  return whole;
}

/// Replaces the fields that hold JSON as text by their values.
void embed_payloads(boost::json::value& value) {
  if (auto* const list = value.if_array()) std::ranges::for_each(*list, embed_payloads);
  if (!value.is_object()) return;
  for (auto& member : value.as_object()) {
    if (member.key() != "request" && member.key() != "response" && member.key() != "data") {
      embed_payloads(member.value());
      continue;
    }
    boost::system::error_code problem;
    auto parsed = boost::json::parse(member.value().as_string(), problem);
    if (!problem) member.value() = std::move(parsed);
  }
}

std::string time_text(timestamp at) { return schema::instant_text(at, schema::instants::milliseconds); }

/// "attemptFailed" becomes "attempt failed".
std::string words_of(std::string_view name) {
  auto words = schema::snake_case(name);
  std::ranges::replace(words, '_', ' ');
  return words;
}

std::string title_of(const saga_timeline::bv_saga_attempt& attempt) {
  auto title = (attempt.compensation ? "compensation of " : "") + attempt.step;
  if (attempt.number > 1) title += ", attempt " + std::to_string(attempt.number);
  if (attempt.source && !attempt.source->empty()) title += " (" + *attempt.source + ")";
  return title;
}

std::string wait_text(const saga_timeline::bv_saga_wait& wait) {
  using kind = saga_timeline::bv_saga_wait_kind;
  const auto limit = wait.until == timestamp{} ? std::string() : ", until " + time_text(wait.until);
  switch (wait.kind) {
    case kind::signal: return "the signal " + wait.name.value_or("") + limit;
    case kind::saga: return "the saga " + wait.name.value_or("") + limit;
    case kind::response: return "a response" + limit;
    case kind::time: return "the time " + time_text(wait.until);
    case kind::retry: return "the next attempt at " + time_text(wait.until);
    case kind::operator_action: break;
  }
  return "an operator to redrive or discard it";
}

class timeline_printer {
 public:
  explicit timeline_printer(const client_manner& how) : how_(how) {}

  void print(const std::string& id, const saga_timeline::bv_saga_timeline& saga) const {
    line(id + " is " + std::string(to_string(saga.status)));
    if (saga.older_dropped) line("retention has deleted earlier events");
    if (saga.next_cursor) line("earlier entries are omitted; raise --count to see them");
    std::for_each(saga.items.rbegin(), saga.items.rend(), [this](const auto& entry) { print(entry); });
    if (saga.current) {
      line("current step: " + title_of(*saga.current));
      print_calls(*saga.current);
    }
    for (const auto& wait : saga.waiting_for) line("waiting for: " + wait_text(wait));
    for (const auto& entity : saga.entities) line("uses: " + entity);
    if (saga.more_entities > 0) line("uses: " + std::to_string(saga.more_entities) + " more");
  }

 private:
  void line(const std::string& text) const { how_.write(repl::harmless(text) + "\n"); }

  void detail(const char* indented_label, const std::optional<std::string>& text) const {
    if (!text) return;
    const auto whole = repl::harmless(indented_label + *text);
    how_.write((how_.on.width > 0 ? repl::cut(whole, how_.on.width) : whole) + "\n");
  }

  void print_calls(const saga_timeline::bv_saga_attempt& attempt) const {
    for (const auto& call : attempt.calls) {
      if (!call.kind.empty())
        line("    " + call.kind + " " + call.target + (call.action.empty() ? "" : " ") + call.action);
      detail("      request   ", call.request);
      detail("      response  ", call.response);
      detail("      omitted   ", call.omitted);
      if (call.fault && attempt.calls.size() > 1)
        line("      error     " + call.fault->code + ": " + call.fault->message);
    }
    if (attempt.more_calls > 0) line("    and " + std::to_string(attempt.more_calls) + " more calls");
  }

  void print(const saga_timeline::bv_saga_entry& entry) const {
    auto title = time_text(entry.at) + "  " + words_of(to_string(entry.kind));
    if (entry.attempt) title += ": " + title_of(*entry.attempt);
    if (entry.name) title += ": " + *entry.name;
    if (entry.attempt && entry.attempt->started_at <= entry.at)
      title += ", " + std::to_string((entry.at - entry.attempt->started_at) / std::chrono::milliseconds{1}) + " ms";
    if (entry.by) title += ", by " + *entry.by;
    line(title);
    if (entry.attempt) print_calls(*entry.attempt);
    detail("    ", entry.data);
    if (entry.fault) line("    " + entry.fault->code + ": " + entry.fault->message);
  }

  const client_manner& how_;
};

}  // namespace

result<void> run_saga_show(rpc::node_client& node, const saga_show_options& what, const client_manner& how) {
  BV_ASSIGN(const auto saga, read_timeline(node, what, how));
  if (!how.on.json) {
    timeline_printer(how).print(what.id, saga);
    return {};
  }
  const saga_timeline::get_bv_saga_timeline query{};
  const auto& contract = contract_of(query);
  BV_ASSIGN(const auto text, schema::to_json(contract.answer(), encode(saga), schema::instants::milliseconds));
  auto value = boost::json::parse(text);
  embed_payloads(value);
  how.write(repl::to_text(value, how.on) + "\n");
  return {};
}

}  // namespace bv::tools
