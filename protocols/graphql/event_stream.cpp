#include "protocols/graphql/event_stream.hpp"

#include <utility>

#include "protocols/graphql/run/errors.hpp"
#include "protocols/graphql/run/execution.hpp"
#include "protocols/http/stream_listener.hpp"

namespace bv::graphql {
namespace {

std::string last_result(std::string_view json) {
  return std::string("event: next\ndata: ").append(json).append("\n\nevent: complete\ndata:\n\n");
}

http::response stream_head() {
  http::response head;
  head.add("Content-Type", "text/event-stream; charset=utf-8")
      .add("Cache-Control", "no-store")
      .add("X-Accel-Buffering", "no");
  return head;
}

class event_listener final : public http::stream_listener, edge::event_format {
 public:
  event_listener(std::shared_ptr<http::stream> to, edge::caller who, std::shared_ptr<const plan> whole)
      : stream_listener(std::move(to), std::move(who)), whole_(std::move(whole)) {}

  const edge::event_format& format() const override { return *this; }
  /// No `id` here: graphql-sse takes a message without `event` for a fault.
  void still_at(const runtime::log_cursor&) override { offer(":\n\n"); }
  void end(const error& why) override { to().finish({last_result(refusal_json({{why}}))}); }

 private:
  std::string render(const edge::told_event& event) const override {
    return "id: " + to_text(event.after) + "\nevent: next\ndata: " + write_event(*whole_, event) + "\n\n";
  }

  const std::shared_ptr<const plan> whole_;
};

/// What may be over soon gets a status, at which clients try again; the rest is a result.
http::response not_begun(const error& why, const http::reply& answer) {
  const bool passing =
      why.kind == error_kind::overloaded || why.kind == error_kind::unavailable || why.kind == error_kind::timeout;
  return passing ? answer.problem_of(why) : single_result(refusal_json({{why}}));
}

}  // namespace

http::response single_result(std::string_view json) {
  auto answer = stream_head();
  answer.body = last_result(json);
  return answer;
}

void stream_events(std::shared_ptr<const plan> whole, const asker& by, std::optional<std::string_view> last_event_id,
                   std::size_t buffer_bytes_max, const http::reply& answer) {
  clear_feed(*whole, by, last_event_id, [whole, &in = by.door, buffer_bytes_max, answer](const result<feed>& allowed) {
    // Opened only when the connection is there to take it.
    answer.send([whole, &in, buffer_bytes_max, answer, allowed] {
      auto head = stream_head();
      const auto begun = allowed.and_then([&](const feed& of) {
        return in.listen(of.cleared, of.after, [&](std::function<void()> changed) {
          head.streamed = http::stream::make(buffer_bytes_max, std::move(changed));
          head.streamed->write(":\n\n");
          return std::make_unique<event_listener>(head.streamed, answer.who(), whole);
        });
      });
      return begun ? std::move(head) : not_begun(begun.error(), answer);
    });
  });
}

}  // namespace bv::graphql
