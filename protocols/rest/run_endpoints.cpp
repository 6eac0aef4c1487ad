#include "protocols/rest/run_endpoints.hpp"

#include <chrono>
#include <string>
#include <utility>

#include "base/hash.hpp"
#include "base/schema/json/json_tape.hpp"
#include "base/schema/sagas/saga.hpp"
#include "base/text/percent.hpp"
#include "protocols/edge/json_text.hpp"
#include "protocols/edge/receipts/request_ids.hpp"
#include "protocols/edge/sagas/run_access.hpp"
#include "protocols/http/identity.hpp"
#include "protocols/http/negotiation.hpp"
#include "protocols/rest/command_endpoint.hpp"
#include "protocols/rest/log_endpoints.hpp"
#include "protocols/rest/parameters.hpp"
#include "protocols/rest/run_stream.hpp"

namespace bv::rest {
namespace {

/// A browser's EventSource cannot send `Prefer: wait`, and a reaction starts its run only after the command's response.
constexpr std::chrono::seconds stream_start_wait{5};

struct run_context {
  const edge::guard& entities;
  edge::run_access runs;
  std::size_t stream_buffer_bytes_max;
};

result<entity_key> run_key(const reply& answer, std::string_view id) {
  return entity_key::make(answer.who().tenant(), "saga", id);
}

std::chrono::seconds preferred_wait(const request& received) {
  return std::chrono::seconds(http::preferred_wait_s(received.headers.joined("Prefer"), http::wait_s_max));
}

result<std::string> json_body(const request& received) {
  if (!received.body.empty()) BV_TRY(schema::json_tape::parse(received.body));
  return std::string(received.body);
}

result<runtime::command_request> run_command(const reply& answer, const entity_key& run, std::string command_id,
                                             const sagas::run::command& command) {
  BV_TRY(sagas::run::contract::validate(command));
  return runtime::command_request{.entity = run,
                                  .command = sagas::run::contract::encode(command),
                                  .command_id = std::move(command_id),
                                  .from = answer.from()};
}

response run_response(int status, std::string json, bool repeated) {
  auto made = uncached(http::json_response(status, std::move(json)));
  if (repeated) made.add("Idempotent-Replayed", "true");
  return made;
}

std::string run_id_json(const entity_key& run) {
  return edge::json_text().open('{').text("id", run.id()).close('}').take();
}

std::string summary_tag(const edge::run_summary& summary) { return "W/\"" + to_hex(hash128(summary.json)) + "\""; }

void read_run(const run_context& context, const reply& answer, const entity_key& run, const edge::run_wait& wait,
              const std::function<void(const result<edge::run_summary>&)>& respond) {
  context.runs.admit(answer.who(), run, [runs = context.runs, wait, respond](const result<edge::run_reader>& reader) {
    reader ? runs.read(*reader, wait, respond) : respond(failure(reader.error()));
  });
}

result<void> serve_run_summary(const run_context& context, const call& received) {
  BV_ASSIGN(const auto run, run_key(received.answer, received.values[0]));
  const auto known = received.asked.headers.joined("If-None-Match");
  const auto is_known = [known](const edge::run_summary& summary) {
    return http::names_tag(known, summary_tag(summary));
  };
  edge::run_wait wait{.at_most = preferred_wait(received.asked), .for_end = known.empty()};
  if (!known.empty()) wait.is_known = is_known;
  read_run(context, received.answer, run, wait, [answer = received.answer, known](const auto& summary) {
    if (!summary) return answer.fail(summary.error());
    const auto tag = summary_tag(*summary);
    const auto theirs = http::same_tag(known, tag);
    auto made = theirs ? http::json_response(304, {}) : http::json_response(200, summary->json);
    made.etag = theirs.value_or(tag);
    made.add("Cache-Control", "private, no-cache");
    answer.send(std::move(made));
  });
  return {};
}

result<void> serve_run_stream(const run_context& context, const call& received) {
  if (received.asked.headers.get("Last-Event-ID") == ended_stream_id) {
    response nothing;
    nothing.status = 204;  // which stops a browser from reconnecting
    received.answer.send(std::move(nothing));
    return {};
  }
  BV_ASSIGN(const auto run, run_key(received.answer, received.values[0]));
  const auto preferred = preferred_wait(received.asked);
  const edge::run_wait wait{.at_most = preferred.count() > 0 ? preferred : stream_start_wait};
  const auto open = [&context, answer = received.answer,
                     with_body = received.asked.verb != method::head](const edge::run_reader& reader) {
    response head;
    head.add("Content-Type", "text/event-stream").add("Cache-Control", "no-store").add("X-Accel-Buffering", "no");
    if (!with_body) return head;
    auto opened = open_run_stream(context.runs, reader, context.stream_buffer_bytes_max);
    if (!opened) return answer.problem_of(opened.error());
    head.streamed = *std::move(opened);
    return head;
  };
  context.runs.admit(received.answer.who(), run, [&context, answer = received.answer, wait, open](const auto& reader) {
    if (!reader) return answer.fail(reader.error());
    context.runs.read(*reader, wait, [answer, open, admitted = *reader](const result<edge::run_summary>& summary) {
      // The stream is opened on the connection's thread, once that can take it.
      summary ? answer.send([open, admitted] { return open(admitted); }) : answer.fail(summary.error());
    });
  });
  return {};
}

result<void> serve_run_start(const run_context& context, const call& received) {
  const auto& answer = received.answer;
  BV_ASSIGN(const auto definition, received.asked.where.one("definition"));
  if (!definition || definition->empty())
    return failure(error_kind::invalid, "bad_parameter", "name the saga, as in /api/bv/runs?definition=rental",
                   "definition");
  BV_ASSIGN(const auto chosen_id, received.asked.where.one("id"));
  BV_ASSIGN(auto command_id, http::command_id_of(received.asked, answer.who().principal()));
  const auto business_id = chosen_id ? std::string(*chosen_id) : edge::made_id(command_id, "saga", "id");
  BV_ASSIGN(const auto run, run_key(answer, std::string(*definition) + "-" + business_id));
  BV_ASSIGN(auto input, json_body(received.asked));
  const sagas::run::start_run start{.definition = std::string(*definition), .input = std::move(input)};
  BV_ASSIGN(auto command, run_command(answer, run, std::move(command_id), start));
  auto on_receipt = [&context, answer, run, wait = preferred_wait(received.asked)](const auto& receipt) {
    if (!receipt) return answer.fail(receipt.error());
    const auto respond = [answer, run, repeated = receipt->repeated](int status, std::string json) {
      std::string location = "/api/bv/runs/";
      append_percent_encoded(location, run.id());
      auto made = run_response(status, std::move(json), repeated);
      made.add("Location", location);
      answer.send(std::move(made));
    };
    if (wait.count() == 0) return respond(202, run_id_json(run));
    // The run has started, so a failure to read it is not a failure of this request.
    read_run(context, answer, run, {.at_most = wait, .for_start = false, .for_end = true},
             [respond, run](const result<edge::run_summary>& summary) {
               summary && summary->has_ended ? respond(200, summary->json) : respond(202, run_id_json(run));
             });
  };
  context.entities.ask(answer.who(), std::move(command), std::move(on_receipt));
  return {};
}

result<void> serve_run_signal(const run_context& context, const call& received) {
  const auto& answer = received.answer;
  BV_ASSIGN(const auto run, run_key(answer, received.values[0]));
  BV_ASSIGN(auto payload, json_body(received.asked));
  BV_ASSIGN(const auto key, http::command_id_of(received.asked, answer.who().principal()));
  const auto wait = preferred_wait(received.asked);
  // A retry may wait although the first attempt did not, so every signal with a key is a request.
  const auto command_id = key.empty() && wait.count() == 0
                              ? std::string()
                              : "runs/" + edge::made_id(key, "saga", "signal") + std::string(edge::request_marker);
  const sagas::run::receive signal{.name = std::string(received.values[1]), .payload = std::move(payload)};
  BV_ASSIGN(auto command, run_command(answer, run, command_id, signal));
  auto on_receipt = [runs = context.runs, answer, run, command_id, wait](const result<runtime::receipt>& receipt) {
    if (!receipt) return answer.fail(receipt.error());
    if (wait.count() == 0) return answer.send(run_response(202, run_id_json(run), receipt->repeated));
    runs.await_response(answer.who(), run, command_id, *receipt, wait,
                        [answer, repeated = receipt->repeated](result<std::string> json) {
                          json ? answer.send(run_response(200, *std::move(json), repeated)) : answer.fail(json.error());
                        });
  };
  context.entities.ask(answer.who(), std::move(command), std::move(on_receipt));
  return {};
}

class run_endpoint final : public endpoint {
 public:
  /// Responds, or returns the error to respond with.
  using handler = result<void> (*)(const run_context&, const call&);
  run_endpoint(const run_context& context, handler handle) : context_(context), handle_(handle) {}

  std::string_view media_type() const override {
    return handle_ == serve_run_stream ? "text/event-stream" : endpoint::media_type();
  }

  void serve(const call& received) const override {
    if (const auto fit = check_body(received.asked); !fit) return received.answer.fail(415, fit.error());
    if (const auto handled = handle_(context_, received); !handled) received.answer.fail(handled.error());
  }

 private:
  const run_context context_;
  const handler handle_;
};

}  // namespace

result<void> add_run_routes(http::route_table& routes, const environment& around, std::size_t stream_buffer_bytes_max) {
  if (!around.door.contracts().find("saga")) return {};
  const run_context context{around.door.entities(), edge::run_access(around.door), stream_buffer_bytes_max};
  const auto add = [&](method verb, std::string_view path, run_endpoint::handler handle) {
    return routes.add(verb, path, std::make_unique<run_endpoint>(context, handle));
  };
  BV_TRY(add(method::post, "/api/bv/runs", serve_run_start));
  BV_TRY(add(method::get, "/api/bv/runs/{id}", serve_run_summary));
  BV_TRY(add(method::get, "/api/bv/runs/{id}/stream", serve_run_stream));
  return add(method::post, "/api/bv/runs/{id}/signals/{name}", serve_run_signal);
}

}  // namespace bv::rest
