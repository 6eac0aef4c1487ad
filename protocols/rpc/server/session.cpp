#include "protocols/rpc/server/session.hpp"

#include <algorithm>
#include <type_traits>

#include "base/trace_context.hpp"
#include "protocols/edge/call_note.hpp"
#include "protocols/edge/principal.hpp"
#include "protocols/edge/spans/request_span.hpp"
#include "protocols/rpc/server/event_sender.hpp"
#include "protocols/rpc/wire_values.hpp"
#include "runtime/clock.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::rpc {
namespace {

/// Who asks, as a command may say it: HTTP's headers have the same bounds, since it goes into the journal.
result<runtime::command_request> with_sound_caller(runtime::command_request request) {
  auto& from = request.from;
  if (!from.principal.empty()) BV_TRY(edge::believed_principal(from.principal, "principal"));
  if (!from.correlation.empty()) BV_TRY(edge::check_correlation(from.correlation, "correlation"));
  return request;
}

class following final : public wire::Following::Server {
 public:
  following(std::shared_ptr<event_sender> sender, std::shared_ptr<connection_load> load, counters& counted)
      : sender_(std::move(sender)), load_(std::move(load)), counted_(counted) {
    ++load_->followers;
    ++counted_.followers_open;
  }
  ~following() noexcept(false) {
    --load_->followers;
    --counted_.followers_open;
  }

 private:
  std::shared_ptr<event_sender> sender_;
  std::shared_ptr<connection_load> load_;
  counters& counted_;
};

class session final : public wire::Node::Server {
 public:
  session(served_node& node, std::shared_ptr<node_client> client, std::shared_ptr<connection_load> load)
      : node_(node), client_(std::move(client)), load_(std::move(load)) {}

 protected:
  kj::Promise<void> describe(DescribeContext context) override {
    context.getResults(node_.contracts.totalSize()).setContracts(node_.contracts);
    return kj::READY_NOW;
  }

  kj::Promise<void> ask(AskContext context) override {
    auto request = read(context.getParams().getCommand(), runtime::system_clock().now()).and_then(with_sound_caller);
    context.releaseParams();
    if (request) name_leader(context, request->entity);
    edge::call_note note{"ask", request ? request->entity.text() : ""};
    return answer<runtime::receipt>(
        context, std::move(note), std::move(request),
        [this](auto& asked, auto handler) { client_->entities().ask(std::move(asked), std::move(handler)); },
        [](AskContext& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

  kj::Promise<void> tryOut(TryOutContext context) override {
    auto request = read(context.getParams().getCommand(), runtime::system_clock().now()).and_then(with_sound_caller);
    return answer<std::string>(
        context, {"tryOut", request ? request->entity.text() : ""}, std::move(request),
        [this](auto& asked, auto handler) { client_->try_out(std::move(asked), std::move(handler)); },
        [](TryOutContext& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

  kj::Promise<void> view(ViewContext context) override {
    const auto asked = context.getParams();
    auto request = entity_key::parse(text_of(asked.getEntity())).map([&](entity_key entity) {
      return runtime::view_request{std::move(entity), deadline_in(asked.getPatienceNs(), runtime::system_clock().now()),
                                   asked.getStale() ? runtime::consistency::stale : runtime::consistency::linearizable};
    });
    if (request) name_leader(context, request->entity);
    return answer<runtime::entity_view>(
        context, {"view", request ? request->entity.text() : ""}, std::move(request),
        [this](auto& what, auto handler) { client_->entities().view(std::move(what), std::move(handler)); },
        [](ViewContext& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

  kj::Promise<void> query(QueryContext context) override { return run_query(context, {}); }

  kj::Promise<void> queryInTenant(QueryInTenantContext context) override {
    return run_query(context, text_of(context.getParams().getTenant()));
  }

  kj::Promise<void> history(HistoryContext context) override {
    const auto asked = context.getParams();
    const auto after = asked.getAfterVersion();
    const auto count_max = std::min<std::size_t>(asked.getCountMax(), node_.bounds.history_count_max);
    return answer<std::vector<runtime::logged_event>>(
        context, {"history", text_of(asked.getEntity())}, entity_key::parse(text_of(asked.getEntity())),
        [&](auto& entity, auto handler) { client_->history(entity, after, count_max, std::move(handler)); },
        [](HistoryContext& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

  kj::Promise<void> follow(FollowContext context) override {
    const auto asked = context.getParams();
    auto follower = asked.getFollower();
    if (node_.stopping) return kj::NEVER_DONE;  // the connection ends, and the client asks again on the next
    if (load_->followers >= node_.bounds.followers_max) {
      auto refusal = follower.endedRequest();
      write({error_kind::overloaded,
             "too_many_followers",
             "a connection may have at most " + std::to_string(node_.bounds.followers_max) + " log subscriptions",
             {}},
            refusal.initWhy());
      return refusal.send().ignoreResult();
    }
    follow_request request{read(asked.getWanted()), text_of(asked.getAfter()), asked.getSkipsDropped()};
    const auto sender =
        std::make_shared<event_sender>(node_.loop, client_, std::move(request), kj::mv(follower), node_.bounds);
    sender->begin();
    context.getResults().setFollowing(kj::heap<following>(sender, load_, node_.counted));
    return kj::READY_NOW;
  }

  kj::Promise<void> cluster(ClusterContext context) override {
    return answer<std::string>(
        context, {"cluster", {}}, result<bool>(true),
        [this](auto&, auto handler) { client_->cluster(std::move(handler)); },
        [](ClusterContext& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

 private:
  template <class Context>
  kj::Promise<void> run_query(Context context, std::string tenant) {
    struct question {
      std::string tenant, name;
      bytes parameters;
    };
    const auto asked = context.getParams();
    return answer<bytes>(
        context, {"query", text_of(asked.getName())},
        result<question>({std::move(tenant), text_of(asked.getName()), bytes_of(asked.getParameters())}),
        [this](auto& what, auto handler) {
          client_->ask_query(what.tenant, what.name, std::move(what.parameters), std::move(handler));
        },
        [](Context& to, const auto& got) { write(got, to.getResults().initAnswer()); });
  }

  /// Without tracing, a command is stored with the trace that it has, or with none. Only commands carry one.
  template <class Request>
  edge::request_span start_span(edge::call_note& note, result<Request>& request) const {
    runtime::caller untraced;
    auto* from = &untraced;
    std::string_view tenant;
    if constexpr (std::is_same_v<Request, runtime::command_request>) {
      if (request) from = &request->from;
      if (request) tenant = request->entity.tenant();
    }
    edge::request_span span;
    if (node_.tracer && node_.tracer->options().enabled)
      span = edge::request_span(*node_.tracer, remote_trace::inherited(from->trace), *from);
    else if (node_.tracer && from->trace.size() > traceparent_size && !node_.tracer->keeps_tracestate())
      from->trace.resize(traceparent_size);
    span.describe_call("capnp", "Node", note.method);
    if (auto* const recorded = span.get()) recorded->set_text(runtime::span_key::tenant, tenant);
    note.correlation = from->correlation;
    note.trace = from->trace;
    return span;
  }

  static error stopping() { return {error_kind::unavailable, "stopping", "the node is stopping", {}}; }

  [[nodiscard]] result<void> admit() const {
    if (node_.stopping) return failure(stopping());
    if (load_->calls < node_.bounds.calls_in_flight_max) return {};
    constexpr int retry_after_ms = 10;
    return failure({error_kind::overloaded,
                    "too_many_calls",
                    "a connection has at most " + std::to_string(node_.bounds.calls_in_flight_max) +
                        " calls in flight; nothing was done",
                    {},
                    retry_after_ms});
  }

  void name_leader(auto& context, const entity_key& entity) const {
    if (const auto leader = node_.leader_of ? node_.leader_of(entity) : ""; !leader.empty())
      context.getResults().setLeader(leader);
  }

  /// Admits, asks, and writes the answer when it has come. `request` is no value: the note beside it may be made of it.
  template <class T, class Context, class Request, class Ask, class Write>
  kj::Promise<void> answer(Context context, edge::call_note note, result<Request>&& request, Ask ask, Write write_to) {
    const auto span = start_span(note, request);
    if (const auto admitted = admit(); request && !admitted) request = failure(admitted.error());
    if (!request) {
      ++node_.counted.calls_refused;
      const result<T> refused = failure(request.error());
      span.end(refused);
      if (node_.watch) note.tell(*node_.watch, refused);
      write_to(context, refused);
      return kj::READY_NOW;
    }
    ++node_.counted.calls;
    ++load_->calls;
    ++node_.calls_in_flight;
    return node_.loop.answer_of<T>([&](auto handler) { ask(*request, std::move(handler)); })
        .then([this, context, write_to, span, note = std::move(note)](result<T> got) mutable {
          --load_->calls;
          --node_.calls_in_flight;
          span.end(got);
          if (node_.watch) note.tell(*node_.watch, got);
          write_to(context, got);
        });
  }

  served_node& node_;
  const std::shared_ptr<node_client> client_;
  const std::shared_ptr<connection_load> load_;
};

class door final : public wire::Door::Server {
 public:
  door(served_node& node, std::shared_ptr<connection_load> load, std::function<void()> introduced)
      : node_(node), load_(std::move(load)), introduced_(std::move(introduced)) {}

 protected:
  kj::Promise<void> hello(HelloContext context) override {
    const auto asked = context.getParams();
    const auto principal = text_of(asked.getPrincipal()), token = text_of(asked.getToken());
    if (const auto fit = check(asked.getMajor(), principal); !fit) {
      greet(context, failure(fit.error()));
      return kj::READY_NOW;
    }
    const edge::credential shown{"rpc", principal, token, load_->by_operators_socket, load_->address};
    return node_.loop
        .answer_of<std::shared_ptr<node_client>>([&](auto handler) { node_.client_for(shown, std::move(handler)); })
        .then([this, context](result<std::shared_ptr<node_client>> client) mutable {
          greet(context, std::move(client));
        });
  }

 private:
  void greet(HelloContext& context, result<std::shared_ptr<node_client>> client) {
    auto greeting = context.getResults().initGreeting();
    greeting.setMajor(wire::MAJOR);
    greeting.setMinor(wire::MINOR);
    greeting.setNodeName(node_.name);
    if (!client) return write(client.error(), greeting.initRefused());
    introduced_();
    greeting.setOwnTenant((*client)->own_tenant());
    greeting.setNode(kj::heap<session>(node_, *std::move(client), load_));
  }

  static result<void> check(std::uint16_t major, const std::string& principal) {
    if (major != wire::MAJOR)
      return failure(error_kind::invalid, "rpc_version_unsupported",
                     "this node uses version " + std::to_string(wire::MAJOR) +
                         " of the protocol, but the client uses version " + std::to_string(major));
    if (!principal.empty()) BV_TRY(edge::believed_principal(principal, "the principal of hello"));
    return {};
  }

  served_node& node_;
  const std::shared_ptr<connection_load> load_;
  const std::function<void()> introduced_;
};

}  // namespace

wire::Door::Client make_door(served_node& node, std::shared_ptr<connection_load> load,
                             std::function<void()> introduced) {
  return kj::heap<door>(node, std::move(load), std::move(introduced));
}

}  // namespace bv::rpc
