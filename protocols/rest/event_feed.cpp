// A message on the wire: `id` is the cursor after the event, so a client that comes back with it as
// Last-Event-ID goes on with the next event, whichever shard that is in.
#include "protocols/rest/event_feed.hpp"

#include <utility>

#include "protocols/http/core/problem.hpp"
#include "protocols/http/stream_listener.hpp"

namespace bv::rest {
namespace {

std::string id_line(const runtime::log_cursor& cursor) { return "id: " + to_text(cursor) + "\n"; }

std::string named_message(const edge::told_event& event) {
  return id_line(event.after).append("event: ").append(event.type).append("\ndata: ").append(event.envelope) += "\n\n";
}

std::string plain_message(const edge::told_event& event) {
  return id_line(event.after).append("data: ").append(event.envelope) += "\n\n";
}

class feed_listener final : public http::stream_listener {
 public:
  feed_listener(std::shared_ptr<http::stream> to, bool named, edge::caller who, std::size_t buffer_bytes_max)
      : stream_listener(std::move(to), std::move(who)), named_(named), buffer_bytes_max_(buffer_bytes_max) {}

  const edge::event_format& format() const override {
    return named_ ? edge::format_by<named_message>() : edge::format_by<plain_message>();
  }

  /// So both sides notice if the other is gone, and the cursor moves past events that the filter held back.
  void still_at(const runtime::log_cursor& at) override { offer(": still here\n" + id_line(at) + "\n"); }

  /// Half of the buffer is reserved for events. The message has no `id`, so the client's cursor stays.
  void signal(std::string_view json) override {
    if (to().room() >= buffer_bytes_max_ / 2 + json.size()) offer("event: notice\ndata: " + std::string(json) + "\n\n");
  }

  /// The client is told why, and gets an id with which it is not let in again: it makes no sense to come back.
  void end(const error& why) override {
    to().finish({"id: " + std::string(ended_stream_id) + "\nevent: error\ndata: " + http::problem(why).body + "\n\n"});
  }

 private:
  const bool named_;
  const std::size_t buffer_bytes_max_;
};

}  // namespace

result<std::shared_ptr<http::stream>> event_feed::open(const edge::caller& who, const edge::clearance& cleared,
                                                       const log_question& question) {
  std::shared_ptr<http::stream> made;
  BV_TRY(door_.listen(cleared, question.from, [&](std::function<void()> changed) {
    made = http::stream::make(buffer_bytes_max_, std::move(changed));
    // So that a client that has seen no event yet comes back to where it began.
    made->write("retry: 1000\n" + id_line(question.from) + "\n");
    return std::make_unique<feed_listener>(made, question.named, who, buffer_bytes_max_);
  }));
  return made;
}

}  // namespace bv::rest
