#include "protocols/rest/log_endpoints.hpp"

#include <algorithm>

#include "protocols/http/core/message.hpp"
#include "protocols/rest/event_feed.hpp"
#include "protocols/rest/parameters.hpp"
#include "protocols/rest/state_endpoint.hpp"

namespace bv::rest {
namespace {

/// `[a, b]` under the name `items`.
class item_list {
 public:
  void add(std::string_view envelope) {
    body_ += first_ ? "" : ",";
    body_ += envelope;
    first_ = false;
  }
  std::string& close() { return body_ += ']'; }

 private:
  std::string body_ = R"({"items":[)";
  bool first_ = true;
};

class history_endpoint final : public endpoint {
 public:
  explicit history_endpoint(const environment& around) : around_(around) {}

  void serve(const call& asked) const override {
    if (auto failed = try_serve(asked); !failed) asked.answer.fail(failed.error());
  }

 private:
  result<void> try_serve(const call& asked) const {
    const auto* contract = around_.door.contracts().find(asked.values[0]);
    if (!contract) return failure(unknown_type(asked.values[0]));
    BV_ASSIGN(auto entity, entity_key::make(asked.answer.who().tenant(), contract->name(), asked.values[1]));
    BV_ASSIGN(const auto after, number_parameter(asked.asked, "after", 0, 0, UINT64_MAX));
    BV_ASSIGN(const auto limit, limit_in(asked.asked));
    BV_ASSIGN(const auto wanted, consistency_in(asked.asked.where));
    BV_ASSIGN(const auto times, times_in(asked.asked.where));
    around_.door.history(asked.answer.who(), entity, after, limit, wanted,
                         [=, this, answer = asked.answer](const result<std::vector<runtime::logged_event>>& events) {
                           if (!events) return answer.fail(events.error());
                           if (events->empty() && after == 0) return answer.fail(edge::no_such_entity(entity));
                           auto shown = show(*events, after, limit, times);
                           shown ? answer.send(*std::move(shown)) : answer.fail(shown.error());
                         });
    return {};
  }

  result<response> show(const std::vector<runtime::logged_event>& events, std::uint64_t after, std::size_t limit,
                        schema::instants times) const {
    item_list items;
    for (const auto& event : events) {
      BV_ASSIGN(const auto envelope, envelope_of(around_.door.log(), event, times));
      items.add(envelope);
    }
    auto& body = items.close() += ",\"version\":";
    http::append_number(body, events.empty() ? after : events.back().version);
    if (events.size() == limit) http::append_number(body += ",\"nextAfter\":", events.back().version);
    return uncached(http::json_response(200, std::move(body += '}')));
  }

  const environment& around_;
};

result<edge::event_filter> filter_of(const call& asked, const contract_book& contracts) {
  const auto& where = asked.asked.where;
  BV_ASSIGN(const auto entity, where.one("entity"));
  return edge::event_filter::parse(where.list("type"), entity.value_or(""), contracts, asked.answer.who().tenant());
}

class events_endpoint final : public endpoint {
 public:
  explicit events_endpoint(const environment& around) : around_(around) {}

  void serve(const call& asked) const override {
    if (auto failed = try_serve(asked); !failed) asked.answer.fail(failed.error());
  }

 private:
  result<void> try_serve(const call& asked) const {
    const auto& where = asked.asked.where;
    BV_ASSIGN(auto filter, filter_of(asked, around_.door.contracts()));
    BV_ASSIGN(const auto after, where.one("after"));
    BV_ASSIGN(auto from, around_.door.cursor(after.value_or(""), "after"));
    BV_ASSIGN(const auto limit, limit_in(asked.asked));
    around_.door.clear(asked.answer.who(), std::move(filter),
                       [&door = around_.door, limit, from, answer = asked.answer](result<edge::clearance> cleared) {
                         if (!cleared) return answer.fail(cleared.error());
                         door.read(answer.who(), *std::move(cleared), from, limit, [answer](const auto& found) {
                           found ? answer.send(show(*found)) : answer.fail(found.error());
                         });
                       });
    return {};
  }

  static response show(const edge::events_read& found) {
    item_list items;
    for (const auto& envelope : found.envelopes) items.add(envelope);
    auto& body = (items.close() += R"(,"cursor":")").append(to_text(found.after));
    body += found.at_end ? R"(","atEnd":true})" : R"(","atEnd":false})";
    return uncached(http::json_response(200, std::move(body)));
  }

  const environment& around_;
};

/// `?as=message`: events without a name, which EventSource hands to onmessage.
result<bool> wants_names(const target& where) {
  BV_ASSIGN(const auto given, where.one("as"));
  const auto said = given.value_or("named");
  if (said == "named" || said == "message") return said == "named";
  return failure(error_kind::invalid, "bad_parameter",
                 "the parameter 'as' must be message (for EventSource.onmessage) or named (the default, for "
                 "addEventListener(type)), not '" +
                     std::string(said) + "'",
                 "as");
}

response no_content() {
  response nothing;
  nothing.status = 204;
  return nothing;
}

class stream_endpoint final : public endpoint {
 public:
  stream_endpoint(const environment& around, event_feed& feed) : around_(around), feed_(feed) {}

  std::string_view media_type() const override { return "text/event-stream"; }

  void serve(const call& asked) const override {
    // A browser comes back for ever unless it is told with this status that there is no more.
    if (asked.asked.headers.get("Last-Event-ID") == ended_stream_id) return asked.answer.send(no_content());
    auto question = parse(asked);
    if (!question) return asked.answer.fail(question.error());
    around_.door.clear(asked.answer.who(), question->filter,
                       [this, question = *question, answer = asked.answer,
                        with_body = asked.asked.verb != method::head](result<edge::clearance> cleared) {
                         if (!cleared) return answer.fail(cleared.error());
                         // Opened only when the connection is there to take it.
                         answer.send([=, this] { return open(question, *cleared, answer, with_body); });
                       });
  }

 private:
  response open(const log_question& question, const edge::clearance& cleared, const reply& answer,
                bool with_body) const {
    response head;
    head.add("Content-Type", "text/event-stream").add("Cache-Control", "no-store").add("X-Accel-Buffering", "no");
    if (!with_body) return head;
    auto opened = feed_.open(answer.who(), cleared, question);
    if (!opened) return answer.problem_of(opened.error());
    head.streamed = *std::move(opened);
    return head;
  }

  result<log_question> parse(const call& whole) const {
    const auto& asked = whole.asked;
    log_question question;
    BV_ASSIGN(question.filter, filter_of(whole, around_.door.contracts()));
    BV_ASSIGN(question.named, wants_names(asked.where));
    const auto last = asked.headers.find("Last-Event-ID");
    BV_ASSIGN(const auto after, asked.where.one("after"));
    if (last && !last->empty()) {
      BV_ASSIGN(question.from, around_.door.cursor(*last, "Last-Event-ID"));
    } else if (after) {
      BV_ASSIGN(question.from, around_.door.cursor(*after, "after"));
    } else {
      question.from = ends_of(around_.door.log().events);
    }
    return question;
  }

  const environment& around_;
  event_feed& feed_;
};

class cluster_endpoint final : public endpoint {
 public:
  explicit cluster_endpoint(const environment& around) : around_(around) {}

  void serve(const call& asked) const override {
    auto seen = around_.door.cluster(asked.answer.who());
    seen ? asked.answer.send(uncached(http::json_response(200, *std::move(seen)))) : asked.answer.fail(seen.error());
  }

 private:
  const environment& around_;
};

class region_endpoint final : public endpoint {
 public:
  region_endpoint(const environment& around, std::function<std::string()> report)
      : around_(around), report_(std::move(report)) {}

  void serve(const call& asked) const override {
    if (!report_) return asked.answer.fail({error_kind::not_found, "no_region", "this node is not part of a region"});
    if (const auto allowed = around_.door.entities().allow(asked.answer.who(), edge::element::cluster()); !allowed)
      return asked.answer.fail(allowed.error());
    asked.answer.send(uncached(http::json_response(200, report_())));
  }

 private:
  const environment& around_;
  const std::function<std::string()> report_;
};

class usage_endpoint final : public endpoint {
 public:
  usage_endpoint(const environment& around, std::function<result<std::string>()> report)
      : around_(around), report_(std::move(report)) {}

  void serve(const call& received) const override {
    if (const auto allowed = around_.door.entities().allow(received.answer.who(), edge::element::cluster()); !allowed)
      return received.answer.fail(allowed.error());
    http::answer_from_worker(around_.blocking, received.answer, [report = report_]() -> result<response> {
      if (!report) return failure(error_kind::not_found, "not_found", "this server has no data directory to measure");
      BV_ASSIGN(auto body, report());
      return uncached(http::json_response(200, std::move(body)));
    });
  }

 private:
  const environment& around_;
  const std::function<result<std::string>()> report_;
};

}  // namespace

std::unique_ptr<endpoint> make_history_endpoint(const environment& around) {
  return std::make_unique<history_endpoint>(around);
}
std::unique_ptr<endpoint> make_events_endpoint(const environment& around) {
  return std::make_unique<events_endpoint>(around);
}
std::unique_ptr<endpoint> make_stream_endpoint(const environment& around, event_feed& feed) {
  return std::make_unique<stream_endpoint>(around, feed);
}
std::unique_ptr<endpoint> make_cluster_endpoint(const environment& around) {
  return std::make_unique<cluster_endpoint>(around);
}
std::unique_ptr<endpoint> make_region_endpoint(const environment& around, std::function<std::string()> report) {
  return std::make_unique<region_endpoint>(around, std::move(report));
}
std::unique_ptr<endpoint> make_usage_endpoint(const environment& around, std::function<result<std::string>()> report) {
  return std::make_unique<usage_endpoint>(around, std::move(report));
}
std::unique_ptr<endpoint> make_placement_endpoint(const environment& around,
                                                  std::function<result<std::string>()> report) {
  if (!report)
    report = []() -> result<std::string> {
      return failure(error_kind::not_found, "not_in_a_cluster",
                     "the node is not in a cluster: its config has no seeds");
    };
  return std::make_unique<usage_endpoint>(around, std::move(report));
}

}  // namespace bv::rest
