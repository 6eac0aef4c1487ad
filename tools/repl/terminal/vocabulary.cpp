#include "tools/repl/terminal/vocabulary.hpp"

#include <algorithm>
#include <array>

#include "base/schema/contract_builder.hpp"

namespace bv::repl {
namespace {

constexpr std::array<known_word, 46> builtin_words{{
    {"actor", "(\"", "Any actor by type and id: actor(\"cart\", \"alice\")."},
    {"aggregate", "(\"",
     "Defines an aggregate in Lua, on the embedded node: aggregate(\"coupon\", {state = …, commands = …, decide = …, "
     "evolve = …})."},
    {"as", "(\"", "Acts as another user: as(\"bob\", function() … end)."},
    {"at", "(\"", "An instant: at(\"2026-12-17T08:00:00Z\")."},
    {"await", "(",
     "Waits until an actor's state meets a condition: await(order(id), function(o) return o.status == \"paid\" end, "
     "5)."},
    {"cancel_saga", "(\"", "Cancels a run: cancel_saga(\"rental\", \"r1\", \"wrong bike\")."},
    {"cluster", ".", "The nodes and shards: cluster.nodes()."},
    {"compensate_saga", "(\"", "Compensates a parked run: compensate_saga(\"rental\", \"r1\", \"no bike\")."},
    {"connector", "(\"", "A connector or a webhook endpoint: connector(\"kafka.orders\"):pause()."},
    {"connectors", "()", "Lists the connectors and webhook endpoints."},
    {"events", "(\"", "Events as they are committed: for e in events(\"ecommerce.order.*\", 5) do … end."},
    {"expect", "(", "Fails unless the value is true or the comparison holds: expect(stock.available, \">=\", 0)."},
    {"expect_error", "(\"",
     "Fails unless the function fails with that code: expect_error(\"cart_empty\", function() … end)."},
    {"find_sagas", "{", "Lists runs: find_sagas{attributes = {city = \"Oslo\"}}."},
    {"format_time", "(", "An instant as text: format_time(now(), \"%Y-%m\", \"Europe/Berlin\")."},
    {"help", "(", "Describes a type, command or query: help(\"cart\")."},
    {"days", "(", "A duration."},
    {"eur", "(", "A sum of money: eur(12.50)."},
    {"hours", "(", "A duration."},
    {"id_of_text", "(\"", "An entity ID for a text, whatever its case and Unicode form."},
    {"json", ".", "Converts values: json.encode(value), json.decode(text)."},
    {"milliseconds", "(", "A duration."},
    {"minutes", "(", "A duration."},
    {"money", "(", "A sum of money: money(12.50, \"SEK\")."},
    {"next_time", "(\"", "The next time of a rule: next_time(\"0 9 1 * *\", \"Europe/Berlin\", now())."},
    {"now", "()", "The current time."},
    {"parallel", "(", "Runs calls concurrently: parallel(100, function(i) … end)."},
    {"print", "(", "Prints values in human-readable form."},
    {"redrive_saga", "(\"", "Resumes a parked run: redrive_saga(\"rental\", \"r1\")."},
    {"request_saga", "(\"", "Sends a signal and returns the response: request_saga(\"rental\", \"r1\", \"extend\")."},
    {"saga_tree", "(\"", "A run with its descendants: saga_tree(\"rental\", \"r1\")."},
    {"schedule", "(\"", "A schedule: schedule(\"billing\"):pause(). With a table, defines one on the embedded node."},
    {"schedules", "(", "Lists the schedules."},
    {"seconds", "(", "A duration."},
    {"show_saga", "(\"", "Prints the status and the steps of a run: show_saga(\"rental\", \"r1\")."},
    {"show_saga_tree", "(\"", "Prints a run with its parent and descendants: show_saga_tree(\"rental\", \"r1\")."},
    {"signal_saga", "(\"", "Sends a signal to a run: signal_saga(\"rental\", \"r1\", \"returned\")."},
    {"skip_compensation", "(\"", "Skips a failed compensation: skip_compensation(\"rental\", \"r1\", \"refunded\")."},
    {"sleep", "(", "Waits for a number of seconds."},
    {"start_saga", "(\"", "Starts a run: start_saga(\"rental\", \"r1\", {bike = \"b1\"})."},
    {"supply_result", "(\"", "Supplies a failed call's result: supply_result(\"rental\", \"r1\", {}, \"checked\")."},
    {"tenant", "(\"", "Acts in another tenant: tenant(\"acme\", function() … end)."},
    {"time_parts", "(", "The year, month, day and time of an instant: time_parts(now(), \"Europe/Berlin\")."},
    {"usd", "(", "A sum of money: usd(12.50)."},
    {"view", "(\"",
     "Defines a read model in Lua, on the embedded node: view(\"free_seats\", {row = …, on = …, queries = …})."},
    {"watch", "(\"", "Prints events as they are committed: watch(\"cart\")."},
}};

constexpr std::array<known_word, 6> colon_words{{
    {"connect", " ", "Connects to another node: HOST:PORT, or the path of its socket. Clears all variables."},
    {"help", "", "Shows general help, or help for a name: :help cart."},
    {"json", " ", "on: prints values as one line of JSON; off: in human-readable form."},
    {"quit", "", "Ends the session; so does Ctrl-D."},
    {"record", " ",
     "Records input to a new file as a replayable script; --scenario FILE records a simulator scenario; off stops "
     "recording."},
    {"time", " ", "Runs a chunk and prints how long it took."},
}};

bool is_letter_or_digit(char c) { return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9'); }

std::string range_text(const schema::limits& bounds) {
  if (bounds.min && bounds.max) return std::to_string(*bounds.min) + " to " + std::to_string(*bounds.max);
  if (bounds.min) return "at least " + std::to_string(*bounds.min);
  if (bounds.max) return "at most " + std::to_string(*bounds.max);
  if (bounds.max_length) return "at most " + std::to_string(*bounds.max_length) + " long";
  return {};
}

std::string kind_text(const schema::field& field) {
  const auto named = [&](schema::kind of) -> std::string {
    if (field.structure) return field.structure->name();
    if (field.enumeration) return "one of its values";
    if (field.instant) return "instant";
    if (of == schema::kind::boolean) return "true or false";
    return of == schema::kind::text ? "text" : of == schema::kind::data ? "bytes" : "number";
  };
  return field.of == schema::kind::list ? "list of " + named(field.element) : named(field.of);
}

}  // namespace

std::span<const known_word> builtins() { return builtin_words; }
std::span<const known_word> meta_commands() { return colon_words; }

std::string global_name(std::string_view aggregate) {
  std::string name(aggregate);
  std::replace_if(
      name.begin(), name.end(), [](char c) { return !is_letter_or_digit(c); }, '_');
  return name;
}

std::string short_query_name(const schema::query_contract& query) {
  auto name = schema::snake_case(query.name());
  for (const std::string_view verb : {"list_", "search_"})
    if (name.starts_with(verb)) name.erase(0, verb.size());
  return name;
}

std::string_view brief(std::string_view doc) {
  const auto end = doc.find(". ");
  return end == doc.npos ? doc : doc.substr(0, end + 1);
}

std::string describe(const schema::field& field) {
  std::string said = kind_text(field);
  for (const auto& part :
       {range_text(field.bounds), field.example.empty() ? std::string() : "e.g. " + field.example, field.doc})
    if (!part.empty()) said.append(" · ").append(part);
  return said;
}

}  // namespace bv::repl
