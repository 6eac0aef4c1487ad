#include "protocols/graphql/socket.hpp"

#include <deque>
#include <map>
#include <utility>

#include "base/trace_context.hpp"
#include "protocols/edge/call_note.hpp"
#include "protocols/edge/spans/request_span.hpp"
#include "protocols/graphql/run/errors.hpp"
#include "protocols/graphql/run/execution.hpp"
#include "protocols/http/identity.hpp"

namespace bv::graphql {
namespace {

using websocket::close_code;
using urgency = websocket::outlet::urgency;

constexpr std::size_t under_way_max = 32, subscriptions_max = 256, id_size_bytes_max = 256;

/// One `subscribe`, until it is complete. With the hub's thread.
struct operation {
  operation(std::shared_ptr<websocket::outlet> out, std::string_view name) : to(std::move(out)) {
    schema::append_json_string(id, name);
  }
  [[nodiscard]] std::string head(std::string_view type) const {
    return R"({"id":)" + id + R"(,"type":")" + std::string(type) + '"';
  }
  void fail(const faults& all) {
    to->offer(head("error"), R"(,"payload":)" + errors_json(all) + '}', false, urgency::last_word, over);
  }
  void end() {
    over = true;
    if (changed) changed();
  }

  const std::shared_ptr<websocket::outlet> to;
  std::string id;  ///< as JSON
  std::atomic<bool> over{false};
  std::function<void()> changed = {};  ///< the hub's; of the connection's thread
};

class socket_listener final : public edge::listener, edge::event_format {
 public:
  socket_listener(std::shared_ptr<operation> of, edge::caller who, std::shared_ptr<const plan> whole)
      : of_(std::move(of)),
        who_(std::move(who)),
        whole_(std::move(whole)),
        head_(of_->head("next") + R"(,"payload":)") {}

  const edge::event_format& format() const override { return *this; }
  bool offer(std::string_view rest) override {
    return !who_.lapsed(edge::machine_time()) && of_->to->offer(head_, rest, false, urgency::can_wait, of_->over);
  }
  void still_at(const runtime::log_cursor&) override {}  // the protocol has no message for it
  void end(const error& why) override { of_->fail({{why}}); }
  bool gone() const override { return of_->over; }

 private:
  std::string render(const edge::told_event& event) const override { return write_event(*whole_, event) + '}'; }

  const std::shared_ptr<operation> of_;
  const edge::caller who_;
  const std::shared_ptr<const plan> whole_;
  const std::string head_;
};

std::string_view text_member(const schema::json_node& object, std::string_view name) {
  for (const auto& one : schema::children_of(object))
    if (one.of == schema::json_node::type::text && http::same_token(one.key, name)) return one.text;
  return {};
}

class socket final : public websocket::conversation {
 public:
  socket(engine& node, const websocket::settings& how, edge::server_watch* watch, std::shared_ptr<websocket::outlet> to,
         websocket::visitor he)
      : node_(node),
        watch_(watch),
        to_(std::move(to)),
        he_(std::move(he)),
        init_by_(std::chrono::steady_clock::now() + how.hello_timeout) {}
  ~socket() override {
    for (const auto& [id, one] : operations_) one->end();
  }

  void on_message(std::string_view message, websocket::opcode) override {
    auto parsed = schema::json_tape::parse(message);
    if (!parsed || parsed->root().of != schema::json_node::type::object)
      return to_->close(close_code::bad_request, "a message must be a JSON object");
    const auto tape = std::make_shared<const schema::json_tape>(*std::move(parsed));
    const auto type = text_member(tape->root(), "type"), id = text_member(tape->root(), "id");
    const auto* payload = find_member(tape->root(), "payload");
    if (payload && payload->of == schema::json_node::type::null) payload = nullptr;
    const bool named = !id.empty() && id.size() <= id_size_bytes_max;
    if (payload && payload->of != schema::json_node::type::object)
      return to_->close(close_code::bad_request, "a payload must be an object");
    if (type == "connection_init") return init(payload);
    if (type == "ping") return to_->send(R"({"type":"pong"})");
    if (type == "subscribe" && named && payload) return subscribe(id, read_request(tape, *payload));
    if (type == "complete" && named) return complete(id);
    if (type != "pong") to_->close(close_code::bad_request, "unknown message type");
  }

  bool busy() const override { return phase_ == phase::looked_up || under_way_ >= under_way_max; }

  void on_room() override {
    send_results();
    for (const auto& [id, one] : operations_)
      if (one->changed) one->changed();
  }

  void tick(http::time_point now) override {
    if (phase_ == phase::unknown && now >= init_by_)
      to_->close(close_code::no_hello, "Connection initialisation timeout");
    if (phase_ == phase::acknowledged && under_way_ == 0 && !node_.door.callers().check_time(*he_.who))
      to_->close(close_code::forbidden, "token_expired");
  }

  void leave() override {
    leaving_ = true;
    if (under_way_ == 0) to_->close(close_code::going_away, "the node is stopping");
  }

 private:
  enum class phase : std::uint8_t { unknown, looked_up, acknowledged };

  /// A result that is still to be written, or has found no room.
  struct waiting_result {
    std::shared_ptr<operation> of;
    edge::call_note note;
    edge::request_span span;
    std::function<written_answer()> write;
    std::string text = {};
  };

  void init(const schema::json_node* payload) {
    if (phase_ != phase::unknown) return to_->close(close_code::hello_again, "Too many initialisation requests");
    phase_ = phase::looked_up;
    edge::credential shown{.wire = wire_name, .address = he_.address};
    if (payload) {
      shown.user = text_member(*payload, "X-User-Id");
      shown.token = http::bearer_token(text_member(*payload, "Authorization"), node_.door.callers());
      if (shown.token.empty()) shown.token = text_member(*payload, "token");
    }
    if (he_.who && shown.user.empty() && shown.token.empty()) return become(*he_.who);
    if (!shown.user.empty() && !edge::believed_principal(shown.user, "X-User-Id"))
      return to_->close(close_code::forbidden, "bad_user_id");
    node_.door.callers().identify(
        shown, [this, to = to_](const result<edge::caller>& who) { to->post([this, who] { become(who); }); });
  }

  void become(const result<edge::caller>& who) {
    if (!who) return to_->close(close_code::forbidden, who.error().code);
    he_.who = *who;
    phase_ = phase::acknowledged;
    to_->send(R"({"type":"connection_ack"})");
  }

  void subscribe(std::string_view id, const result<request>& asked) {
    if (phase_ != phase::acknowledged) return to_->close(close_code::unauthenticated, "Unauthorized");
    if (!asked) return to_->close(close_code::bad_request, asked.error().code);
    std::erase_if(operations_, [](const auto& one) { return one.second->over.load(); });
    if (operations_.contains(id))
      return to_->close(close_code::id_in_use,
                        "Subscriber for " + std::string(id.size() <= 64 ? id : "this id") + " already exists");
    const auto made = std::make_shared<operation>(to_, id);
    if (leaving_)
      return made->fail({{{error_kind::unavailable, "stopping", "the node is stopping; nothing was done"}}});
    if (operations_.size() == subscriptions_max)
      return made->fail(
          {beyond("too_many_subscriptions", subscriptions_max, "concurrent operations are allowed per connection")});
    const auto whole = node_.prepare(*asked, *he_.who);
    if (!whole) return made->fail(whole.error());
    operations_.emplace(id, made);
    ++under_way_;
    const asker by{node_.door, *he_.who, he_.traced_by, asked->wanted};
    (*whole)->is == purpose::subscription ? follow(made, *whole, by)
                                          : run(made, *whole, by, remote_trace(asked->traceparent, asked->tracestate));
  }

  void run(const std::shared_ptr<operation>& one, const std::shared_ptr<const plan>& whole, asker by,
           const remote_trace& own) {
    const auto type = operation_type(*whole);
    const auto parent = own.parent() ? own : remote_trace::inherited(he_.traced_by.trace);
    const edge::request_span span(node_.door.entities().tracing(), parent, by.traced_by);
    span.set_caller(by.who);
    if (auto* const recorded = span.get()) {
      recorded->name = type;
      recorded->set_text("graphql.operation.type", type);
    }
    const edge::call_note note{type, "/api/graphql", by.traced_by.correlation, by.traced_by.trace};
    execute(whole, std::move(by), [this, one, note, span](const std::function<written_answer()>& write) {
      one->to->post([this, one, note, span, write] {
        results_.push_back({one, note, span, write});
        send_results();
      });
    });
  }

  /// Each is written only when the one before it was taken: a client who reads nothing has one waiting, not all.
  void send_results() {
    for (; !results_.empty(); results_.pop_front(), done()) {
      auto& next = results_.front();
      if (next.text.empty()) {
        auto answer = next.write();
        next.span.end(answer.first_error ? &*answer.first_error : nullptr);
        if (watch_) next.note.tell(*watch_, answer.first_error ? failure(*answer.first_error) : result<void>());
        next.text = std::move(answer.json += '}');
      }
      if (!next.of->over &&
          !to_->offer(next.of->head("next") + R"(,"payload":)", next.text, false, urgency::can_wait, next.of->over))
        return;
      to_->offer(next.of->head("complete"), "}", false, urgency::last_word, next.of->over);
    }
  }

  void follow(const std::shared_ptr<operation>& one, const std::shared_ptr<const plan>& whole, const asker& by) {
    clear_feed(*whole, by, std::nullopt, [this, one, whole](const result<feed>& allowed) {
      one->to->post([this, one, whole, allowed] {
        const auto begun = allowed.and_then([&](const feed& of) {
          return node_.door.listen(of.cleared, of.after, [&](std::function<void()> changed) {
            one->changed = std::move(changed);
            return std::make_unique<socket_listener>(one, *he_.who, whole);
          });
        });
        if (!begun) one->fail({{begun.error()}});
        done();
      });
    });
  }

  void complete(std::string_view id) {
    if (const auto found = operations_.find(id); found != operations_.end()) found->second->end();
  }

  void done() {
    --under_way_;
    if (leaving_) leave();
  }

  engine& node_;
  edge::server_watch* const watch_;
  const std::shared_ptr<websocket::outlet> to_;
  websocket::visitor he_;
  const http::time_point init_by_;
  phase phase_ = phase::unknown;
  std::map<std::string, std::shared_ptr<operation>, std::less<>> operations_;
  std::deque<waiting_result> results_;
  std::size_t under_way_ = 0;
  bool leaving_ = false;
};

}  // namespace

std::unique_ptr<websocket::conversation> make_socket(engine& node, const websocket::settings& how,
                                                     edge::server_watch* watch, std::shared_ptr<websocket::outlet> to,
                                                     websocket::visitor he) {
  return std::make_unique<socket>(node, how, watch, std::move(to), std::move(he));
}

}  // namespace bv::graphql
