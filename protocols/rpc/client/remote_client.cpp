// All KJ objects live on the client's loop. Callers hand it their questions; `under_way` holds those that wait for an
// answer. While there is no link, one task tries to make a new one, and then begins each follower again where he was.
#include "protocols/rpc/client/remote_client.hpp"

#include <capnp/any.h>

#include <algorithm>
#include <atomic>
#include <future>
#include <map>

#include <random>
#include "base/backoff.hpp"
#include "base/hash.hpp"
#include "protocols/edge/worker_pool.hpp"
#include "protocols/rpc/client/link.hpp"
#include "protocols/rpc/contract_nodes.hpp"
#include "protocols/rpc/event_loop.hpp"
#include "protocols/rpc/follower_call.hpp"
#include "protocols/rpc/wall_clock.hpp"
#include "protocols/rpc/wire_values.hpp"

namespace bv::rpc {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t pages_to_deliver_max = 1024;  // the node sends a follower one at a time
constexpr milliseconds lasted_at_least{
    1'000};  // a link that held so long was a good one: the next pause is short again

error unreachable(std::string why) {
  return {error_kind::unavailable, "node_unreachable", "the node can't be reached: " + std::move(why), {}};
}

/// What a call ended with that has no answer.
error failure_of(const kj::Exception& why) {
  const std::string text = why.getDescription().cStr();
  switch (why.getType()) {
    case kj::Exception::Type::DISCONNECTED:
      return {error_kind::timeout,
              "connection_lost",
              "the connection was lost before the response; the request may have been applied",
              {}};
    case kj::Exception::Type::UNIMPLEMENTED:
      return {error_kind::invalid,
              "rpc_not_supported",
              "the node runs an older version that does not support this call",
              {}};
    default: return {error_kind::internal, "rpc_failed", "the call failed: " + text, {}};
  }
}

}  // namespace

struct remote_client::parts final : runtime::gateway, kj::TaskSet::ErrorHandler {
  parts(std::string to, remote_options chosen)
      : address(std::move(to)), how(std::move(chosen)), deliveries(1, pages_to_deliver_max) {}
  ~parts() noexcept override {}

  struct follower {
    follow_request what;  // `after`: behind what he was told
    std::shared_ptr<follower_call> who;
    std::optional<kj::Promise<void>> asked;  // holds the node's Following
  };

  const std::string address;
  const remote_options how;
  std::string node_name, own_tenant;
  std::map<std::string, received_contracts> known_contracts;  // by digest; only the loop changes it
  std::atomic<const received_contracts*> contracts = nullptr;
  edge::worker_pool deliveries;  // calls followers, who may take their time

  // Of the loop.
  kj::Own<link> to_node;  // null: not connected
  error why_not = unreachable("not connected yet");
  std::map<std::uint64_t, follower> followers;
  std::uint64_t next_follower = 0;
  std::size_t calls = 0;
  std::optional<kj::TaskSet> under_way;
  std::optional<kj::Promise<void>> keeping;
  event_loop loop;

  void ask(runtime::command_request request, runtime::receipt_handler answer) override;
  void view(runtime::view_request request, runtime::view_handler answer) override;
  void taskFailed(kj::Exception&&) override {}

  template <class T, class Send>
  void call(timestamp deadline, answer_handler<T> answer, Send send);

  kj::Promise<result<void>> connect();
  kj::Promise<void> keep_connected(duration pause);
  void tell(const connection_news& news) const {
    if (how.on_news) how.on_news(news);
  }
  void begin(std::uint64_t number);
  auto answer_reader(const entity_key& entity) {
    return [this, entity = how.on_leader ? entity : entity_key()](auto&& got) {
      if (how.on_leader) how.on_leader(entity, text_of(got.getLeader()));
      return read(got.getAnswer());
    };
  }
};

/// Tells a follower of ours what the node says, and the node when he has heard it.
class told_follower final : public wire::Follower::Server {
 public:
  told_follower(event_loop& loop, edge::worker_pool& deliveries, std::shared_ptr<follower_call> who,
                std::function<void(std::string)> moved)
      : loop_(loop), deliveries_(deliveries), who_(std::move(who)), moved_(std::move(moved)) {}

 protected:
  kj::Promise<void> events(EventsContext context) override {
    const auto told = context.getParams();
    auto events = read(told.getEvents());
    if (!events) return deliver(failure(events.error()));
    return deliver(followed_events{*std::move(events), text_of(told.getCursor())});
  }
  kj::Promise<void> ended(EndedContext context) override {
    return deliver(failure(read(context.getParams().getWhy())));
  }

 private:
  kj::Promise<void> deliver(result<followed_events> what) {
    return loop_
        .answer_of<bool>([&](answer_handler<bool> heard) {
          auto cursor = what ? what->cursor : std::string();
          const bool taken = deliveries_.run([who = who_, what = std::move(what), heard]() mutable {
            who->call(std::move(what));
            heard(true);
          });
          if (!taken) return heard(false);
          // Now, not when he has heard it: he will, and the next connection may be there before.
          if (!cursor.empty()) moved_(std::move(cursor));
        })
        .ignoreResult();
  }

  event_loop& loop_;
  edge::worker_pool& deliveries_;
  const std::shared_ptr<follower_call> who_;
  const std::function<void(std::string)> moved_;
};

/// `send` gives the request's promise of a result<T>.
template <class T, class Send>
void remote_client::parts::call(timestamp deadline, answer_handler<T> answer, Send send) {
  loop.box()->post([this, deadline, answer = std::move(answer), send = std::move(send)]() mutable {
    if (!to_node) return answer(failure(why_not));
    if (calls >= how.calls_in_flight_max)
      return answer(
          failure({error_kind::overloaded,
                   "too_many_calls",
                   "at most " + std::to_string(how.calls_in_flight_max) + " calls are in flight; this one was not sent",
                   {},
                   10}));
    ++calls;
    const auto left = deadline == timestamp{} ? duration(how.patience) : std::max(duration{0}, deadline - wall_clock());
    auto late = loop.timer().afterDelay(left.count() * kj::NANOSECONDS).then([]() -> result<T> {
      return failure(error_kind::timeout, "timeout", "no response in time; the request may have been applied");
    });
    auto sent = kj::evalNow([&]() -> kj::Promise<result<T>> { return send(to_node->node()); });
    under_way->add(sent.exclusiveJoin(kj::mv(late))
                       .then(
                           [this, answer](result<T> got) {
                             --calls;
                             answer(std::move(got));
                           },
                           [this, answer](const kj::Exception& why) {
                             --calls;
                             answer(failure(failure_of(why)));
                           }));
  });
}

void remote_client::parts::ask(runtime::command_request request, runtime::receipt_handler answer) {
  const auto deadline = request.deadline;
  call<runtime::receipt>(deadline, std::move(answer), [this, request = std::move(request)](wire::Node::Client& node) {
    auto asked = node.askRequest();
    write(request, wall_clock(), asked.initCommand());
    return asked.send().then(answer_reader(request.entity));
  });
}

void remote_client::parts::view(runtime::view_request request, runtime::view_handler answer) {
  const auto deadline = request.deadline;
  call<runtime::entity_view>(deadline, std::move(answer),
                             [this, request = std::move(request)](wire::Node::Client& node) {
                               auto asked = node.viewRequest();
                               asked.setEntity(request.entity.text());
                               asked.setPatienceNs(patience_ns(request.deadline, wall_clock()));
                               asked.setStale(request.wanted == runtime::consistency::stale);
                               return asked.send().then(answer_reader(request.entity));
                             });
}

/// Once: a link, and the contracts if they are needed. Without success there is no link.
kj::Promise<result<void>> remote_client::parts::connect() {
  auto late = loop.timer().afterDelay(how.connect_timeout.count() * kj::MILLISECONDS).then([]() -> result<void> {
    return failure(unreachable("it did not respond in time"));
  });
  return kj::evalNow([&] { return link::open(loop.io(), address, how); })
      .then([this](result<kj::Own<link>> made) -> kj::Promise<result<void>> {
        if (!made) return result<void>(failure(made.error()));
        to_node = *std::move(made);
        if (!contracts) {
          node_name = to_node->node_name();
          own_tenant = to_node->own_tenant();
        } else if (!how.refreshes_contracts) {
          return result<void>();
        }
        return to_node->node().describeRequest().send().then([this](auto&& got) -> result<void> {
          std::string digest;
          if (how.refreshes_contracts) {
            const auto words = capnp::canonicalize(got.getContracts());
            digest = to_hex(hash128(std::string_view(words.asChars().begin(), words.asChars().size())));
          }
          contracts = &known_contracts.try_emplace(digest, got.getContracts()).first->second;
          return {};
        });
      })
      .exclusiveJoin(kj::mv(late))
      .catch_([](const kj::Exception& why) { return result<void>(failure(unreachable(why.getDescription().cStr()))); })
      .then([this](result<void> outcome) {
        if (!outcome) to_node = nullptr;
        return outcome;
      });
}

/// From a connection on: waits until it is lost, and makes the next.
kj::Promise<void> remote_client::parts::keep_connected(duration pause) {
  if (!to_node) {
    const auto delay = std::chrono::ceil<milliseconds>(jittered(pause, std::random_device{}()));
    tell({false, {}, why_not, delay});
    return loop.timer()
        .afterDelay(delay.count() * kj::MILLISECONDS)
        .then([this] { return connect(); })
        .then([this, pause](result<void> outcome) {
          if (!outcome) why_not = outcome.error();
          return keep_connected(backoff{how.backoff_min, how.backoff_max}.next(pause));
        });
  }
  tell({true, to_node->node_name(), {}, {}});
  for (const auto& [number, one] : followers) begin(number);
  const auto since = loop.timer().now();
  return to_node->until_lost().then([this, since, pause] {
    to_node = nullptr;
    why_not = unreachable("the connection was lost");
    const bool lasted = loop.timer().now() - since > lasted_at_least.count() * kj::MILLISECONDS;
    return keep_connected(lasted ? how.backoff_min : pause);
  });
}

void remote_client::parts::begin(std::uint64_t number) {
  const auto found = followers.find(number);
  if (found == followers.end() || !to_node || found->second.who->left()) return;
  auto& one = found->second;
  auto asked = to_node->node().followRequest();
  write(one.what.wanted, asked.initWanted(static_cast<unsigned>(one.what.wanted.size())));
  asked.setAfter(one.what.after);
  asked.setSkipsDropped(one.what.skips_dropped);
  asked.setFollower(kj::heap<told_follower>(loop, deliveries, one.who, [this, number](std::string cursor) {
    const auto still_there = followers.find(number);
    if (still_there != followers.end()) still_there->second.what.after = std::move(cursor);
  }));
  one.asked = asked.send()
                  .then([](capnp::Response<wire::Node::FollowResults>&& got) {
                    return kj::Promise<void>(kj::NEVER_DONE).attach(got.getFollowing());
                  })
                  .eagerlyEvaluate([](const kj::Exception&) {});  // the next connection begins again
}

remote_client::remote_client(std::unique_ptr<parts> made) : parts_(std::move(made)) {}

result<std::unique_ptr<remote_client>> remote_client::connect(const std::string& address, remote_options how) {
  auto made = std::make_unique<parts>(address, std::move(how));
  auto& p = *made;
  std::promise<result<void>> first;
  p.loop.run([&] {
    p.under_way.emplace(p);
    p.keeping = p.connect()
                    .then([&](result<void> outcome) -> kj::Promise<void> {
                      const bool connected = outcome.has_value();
                      first.set_value(std::move(outcome));
                      if (!connected) return kj::READY_NOW;
                      return p.keep_connected(p.how.backoff_min);
                    })
                    .eagerlyEvaluate(nullptr);
  });
  const auto outcome = first.get_future().get();
  std::unique_ptr<remote_client> client(new remote_client(std::move(made)));
  if (!outcome) return failure(outcome.error());
  return client;
}

remote_client::~remote_client() {
  auto& p = *parts_;
  std::promise<void> answered;
  kj::Promise<void> last = nullptr;
  p.loop.run([&] {
    p.keeping.reset();
    p.followers.clear();
    p.to_node = nullptr;  // whoever waits hears of it
    last = p.under_way->onEmpty().then([&] { answered.set_value(); }).eagerlyEvaluate(nullptr);
  });
  answered.get_future().wait();
  p.loop.run([&] {
    last = nullptr;
    p.under_way.reset();
  });
  p.deliveries.stop();
}

std::unique_ptr<node_client> remote_client::for_principal(std::string principal) const {
  auto how = parts_->how;
  how.principal = std::move(principal);
  how.on_news = {};  // whoever hears of this connection's fate knows enough
  auto made = connect(parts_->address, std::move(how));
  if (!made) return nullptr;
  return *std::move(made);
}

const std::string& remote_client::node_name() const { return parts_->node_name; }
std::string remote_client::own_tenant() const { return parts_->own_tenant; }
const std::vector<const schema::aggregate_contract*>& remote_client::aggregates() const {
  return parts_->contracts.load()->aggregates();
}
const std::vector<const schema::query_contract*>& remote_client::queries() const {
  return parts_->contracts.load()->queries();
}
runtime::gateway& remote_client::entities() { return *parts_; }

void remote_client::ask_query(std::string_view tenant, std::string_view name, bytes parameters,
                              answer_handler<bytes> answer) {
  parts_->call<bytes>({}, std::move(answer),
                      [tenant = std::string(tenant), name = std::string(name),
                       parameters = std::move(parameters)](wire::Node::Client& node) {
                        const auto send = [&](auto request) {
                          request.setName(name);
                          request.setParameters(data_of(parameters));
                          return request.send().then([](auto&& got) { return read(got.getAnswer()); });
                        };
                        if (tenant.empty()) return send(node.queryRequest());
                        auto request = node.queryInTenantRequest();
                        request.setTenant(tenant);
                        return send(kj::mv(request));
                      });
}

void remote_client::history(const entity_key& entity, std::uint64_t after_version, std::size_t count_max,
                            answer_handler<std::vector<runtime::logged_event>> answer) {
  parts_->call<std::vector<runtime::logged_event>>({}, std::move(answer), [=](wire::Node::Client& node) {
    auto asked = node.historyRequest();
    asked.setEntity(entity.text());
    asked.setAfterVersion(after_version);
    asked.setCountMax(static_cast<std::uint32_t>(std::min<std::size_t>(count_max, UINT32_MAX)));
    return asked.send().then([](auto&& got) { return read(got.getAnswer()); });
  });
}

std::shared_ptr<void> remote_client::follow(follow_request what, std::function<void(result<followed_events>)> seen) {
  auto who = std::make_shared<follower_call>(std::move(seen));
  const auto number = std::make_shared<std::uint64_t>(0);  // of the loop
  parts_->loop.box()->post([p = parts_.get(), what = std::move(what), who, number]() mutable {
    *number = ++p->next_follower;
    p->followers.emplace(*number, parts::follower{std::move(what), std::move(who), {}});
    p->begin(*number);
  });
  // The client may be gone before the handle is: its box takes nothing then.
  return follower_call::handle_of(std::move(who), [p = parts_.get(), box = parts_->loop.box(), number] {
    box->post([p, number] { p->followers.erase(*number); });
  });
}

void remote_client::cluster(answer_handler<std::string> answer) {
  parts_->call<std::string>({}, std::move(answer), [](wire::Node::Client& node) {
    return node.clusterRequest().send().then([](auto&& got) { return read(got.getAnswer()); });
  });
}

void remote_client::try_out(runtime::command_request request, answer_handler<std::string> answer) {
  parts_->call<std::string>(request.deadline, std::move(answer), [request](wire::Node::Client& node) {
    auto asked = node.tryOutRequest();
    write(request, wall_clock(), asked.initCommand());
    return asked.send().then([](auto&& got) { return read(got.getAnswer()); });
  });
}

}  // namespace bv::rpc
