#include "protocols/rest/log_endpoints.hpp"

#include <algorithm>
#include <charconv>

#include "protocols/edge/cluster_json.hpp"
#include "protocols/edge/live/log_merge.hpp"
#include "protocols/http/core/message.hpp"
#include "protocols/rest/event_feed.hpp"
#include "protocols/rest/state_endpoint.hpp"

namespace bv::rest {
namespace {

constexpr std::size_t limit_default = 100, limit_max = 1000;
constexpr std::size_t page_size_bytes_max = 32 * 1024;  // of each shard
// What one question may read before it answers with what it has found: a filter may hold back nearly everything.
constexpr std::size_t pages_read_max = 64;

result<std::uint64_t> number_parameter(const request& asked, std::string_view name, std::uint64_t otherwise,
                                       std::uint64_t min, std::uint64_t max) {
  BV_ASSIGN(const auto text, asked.where.one(name));
  if (!text) return otherwise;
  std::uint64_t value = 0;
  const auto read = std::from_chars(text->data(), text->data() + text->size(), value);
  if (!text->empty() && read.ec == std::errc() && read.ptr == text->data() + text->size() && value >= min &&
      value <= max)
    return value;
  std::string message(name);
  http::append_number(message += " takes a number from ", min);
  http::append_number(message += " to ", max);
  return failure(error_kind::invalid, "bad_parameter", std::move(message), std::string(name));
}

/// `[a, b]` under the name `items`.
class item_list {
 public:
  void add(std::string_view envelope) {
    body_ += first_ ? "" : ",";
    body_ += envelope;
    first_ = false;
    ++count_;
  }
  [[nodiscard]] std::size_t count() const { return count_; }
  std::string& close() { return body_ += ']'; }

 private:
  std::string body_ = R"({"items":[)";
  bool first_ = true;
  std::size_t count_ = 0;
};

response uncached(response answer) {
  answer.add("Cache-Control", "no-store");
  return answer;
}

class history_endpoint final : public endpoint {
 public:
  explicit history_endpoint(const environment& around) : around_(around) {}

  void serve(const call& asked) const override {
    if (auto failed = try_serve(asked); !failed) asked.answer.fail(failed.error());
  }

 private:
  result<void> try_serve(const call& asked) const {
    const auto* contract = around_.contracts.find(asked.values[0]);
    if (!contract) return failure(unknown_type(asked.values[0]));
    BV_ASSIGN(auto entity, entity_key::make(entity_key::default_tenant, contract->name(), asked.values[1]));
    BV_ASSIGN(const auto after, number_parameter(asked.asked, "after", 0, 0, UINT64_MAX));
    BV_ASSIGN(const auto limit, number_parameter(asked.asked, "limit", limit_default, 1, limit_max));
    BV_ASSIGN(const auto wanted, consistency_in(asked.asked.where));
    BV_ASSIGN(const auto times, times_in(asked.asked.where));
    answer_from_level_node(around_, wanted, asked.answer, [=, this]() -> result<response> {
      BV_ASSIGN(const auto events, around_.events.history(entity, after, limit));
      if (events.empty() && after == 0)
        return failure(error_kind::not_found, "not_found",
                       "there is no " + std::string(entity.type()) + " '" + std::string(entity.id()) + "'");
      item_list items;
      for (const auto& event : events) {
        BV_ASSIGN(const auto envelope, envelope_of(around_, event, times));
        items.add(envelope);
      }
      auto& body = items.close() += ",\"version\":";
      http::append_number(body, events.empty() ? after : events.back().version);
      if (events.size() == limit) http::append_number(body += ",\"nextAfter\":", events.back().version);
      return uncached(http::json_response(200, std::move(body += '}')));
    });
    return {};
  }

  const environment& around_;
};

result<runtime::log_cursor> cursor_from(const environment& around, std::string_view text, std::string_view where) {
  if (text.empty()) return runtime::log_cursor{std::vector<storage::event_offset>(around.events.shard_count())};
  auto parsed = runtime::parse_cursor(text, around.events.shard_count());
  if (!parsed) parsed.error().context = where;
  return parsed;
}

result<edge::event_filter> filter_of(const target& where, const contract_book& contracts) {
  BV_ASSIGN(const auto entity, where.one("entity"));
  return edge::event_filter::parse(where.list("type"), entity.value_or(""), contracts);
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
    BV_ASSIGN(auto filter, filter_of(where, around_.contracts));
    BV_ASSIGN(const auto after, where.one("after"));
    BV_ASSIGN(auto from, cursor_from(around_, after.value_or(""), "after"));
    BV_ASSIGN(const auto limit, number_parameter(asked.asked, "limit", limit_default, 1, limit_max));
    when_causes_are_here(around_, [this, limit, filter = std::move(filter), from = std::move(from),
                                   settled = ends_of(around_.events), answer = asked.answer] {
      http::answer_from_worker(around_.blocking, answer, [this, limit, filter, from, settled] {
        return collect(filter, from, {settled, ends_of(around_.events)}, limit);
      });
    });
    return {};
  }

  result<response> collect(const edge::event_filter& filter, runtime::log_cursor from, edge::log_horizon until,
                           std::size_t limit) const {
    item_list items;
    const auto pages_max = std::max(pages_read_max, 4 * from.offsets.size());
    std::size_t pages = 0;
    edge::log_merge merged(
        std::move(until), from, filter,
        [&](storage::shard_id shard, storage::event_offset after) -> result<std::shared_ptr<edge::shown_page>> {
          if (pages++ == pages_max) return nullptr;
          return edge::shown_page::read(around_, shard, after, page_size_bytes_max, filter.interests());
        });
    while (items.count() < limit) {
      BV_ASSIGN(const auto next, merged.next());
      if (!next) break;
      BV_ASSIGN(const auto envelope, next->page->envelope(next->index));
      items.add(envelope);
      merged.pass();
    }
    bool more = false;
    for (std::uint16_t number = 0; number < from.offsets.size() && !more; ++number)
      more = from.offsets[number] < around_.events.end(storage::shard_id{number});
    auto& body = items.close() += ",\"cursor\":\"";
    body.append(to_text(from)).append(more ? "\",\"atEnd\":false}" : "\",\"atEnd\":true}");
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
                 "as is message, for EventSource.onmessage, or named, the default, for addEventListener(type); not '" +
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
    auto question = parse(asked.asked);
    if (!question) return asked.answer.fail(question.error());
    response head;
    head.add("Content-Type", "text/event-stream").add("Cache-Control", "no-store").add("X-Accel-Buffering", "no");
    if (asked.asked.verb == method::head) return asked.answer.send(std::move(head));
    // Opened only when the connection is there to take it.
    asked.answer.send([this, head, answer = asked.answer, question = *std::move(question)]() -> response {
      auto streamed = head;
      streamed.streamed = feed_.open(question);
      if (streamed.streamed) return streamed;
      return answer.problem_of(
          {error_kind::unavailable, "too_many_streams", "this server has as many live streams as it may", {}, 5000});
    });
  }

 private:
  result<log_question> parse(const request& asked) const {
    log_question question;
    BV_ASSIGN(question.filter, filter_of(asked.where, around_.contracts));
    BV_ASSIGN(question.named, wants_names(asked.where));
    const auto last = asked.headers.find("Last-Event-ID");
    BV_ASSIGN(const auto after, asked.where.one("after"));
    if (last && !last->empty()) {
      BV_ASSIGN(question.from, cursor_from(around_, *last, "Last-Event-ID"));
    } else if (after) {
      BV_ASSIGN(question.from, cursor_from(around_, *after, "after"));
    } else {
      question.from = ends_of(around_.events);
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
    const auto seen = around_.cluster ? around_.cluster() : runtime::cluster_status{};
    asked.answer.send(uncached(http::json_response(200, edge::cluster_json(seen, around_.events, around_.node_name))));
  }

 private:
  const environment& around_;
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

}  // namespace bv::rest
