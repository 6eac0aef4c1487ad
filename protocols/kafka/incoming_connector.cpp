#include "protocols/kafka/incoming_connector.hpp"

#include <algorithm>
#include <random>

#include "base/backoff.hpp"
#include "protocols/kafka/group_member.hpp"

namespace bv::kafka {
namespace {

constexpr backoff rejoin_backoff{std::chrono::milliseconds{500}, std::chrono::seconds{30}};
/// A missing permission to read shows only after a member has joined.
constexpr std::chrono::seconds recovered_after{2};

timestamp steady_time() { return {duration(std::chrono::steady_clock::now().time_since_epoch()).count()}; }

}  // namespace

incoming_connector::incoming_connector(const settings& kafka, std::string name, client_options options)
    : kafka_(kafka), name_(std::move(name)), incoming_(kafka.incoming.at(name_)), options_(std::move(options)) {
  options_.wake = [shared = signal_] {
    const std::lock_guard lock(shared->guard);
    shared->is_woken = true;
    shared->raised.notify_one();
  };
}

incoming_connector::~incoming_connector() {
  request_stop();
  if (thread_.joinable()) thread_.join();
}

result<void> incoming_connector::declare(connector::registry& connectors) {
  std::string target;
  for (const auto& topic : incoming_.topics) target.append(target.empty() ? "" : ", ").append(topic);
  target.insert(0, incoming_.topics.size() == 1 ? "topic " : "topics ");
  BV_ASSIGN(control_, connectors.add_incoming({"kafka." + name_, std::move(target), options_.wake}));
  return {};
}

result<void> incoming_connector::start(const edge::guard& entities) {
  const std::uint64_t seed = std::random_device{}();
  auto made = connector::inbound::consumer::make(
      entities, incoming_.common,
      {.protocol = "kafka",
       .seed = seed,
       .wake = options_.wake,
       .messaging_system = "kafka",
       .destination = incoming_.topics.size() == 1 ? incoming_.topics.front() : std::string()});
  if (!made) return failure(made.error().kind, made.error().code, "[kafka.in." + name_ + "]: " + made.error().message);
  commands_ = *std::move(made);
  thread_ = std::thread(&incoming_connector::run, this, seed);
  return {};
}

void incoming_connector::request_stop() {
  {
    const std::lock_guard lock(signal_->guard);
    signal_->is_stopping = true;
  }
  options_.wake();
}

void incoming_connector::run(std::uint64_t seed) {
  std::mt19937_64 random(seed);
  for (auto delay = rejoin_backoff.first;;) {
    auto member = group_member::make(kafka_, name_, *commands_, control_->positions(), options_);
    const auto served = member ? serve(**member) : failure(member.error());
    if (served) return;
    delay = failure_ ? rejoin_backoff.next(delay) : rejoin_backoff.first;
    failure_ = served.error();
    commands_->synchronize(*control_, failure_);
    if (member) member->reset();
    const auto rejoin_at = steady_time() + jittered(delay, random());
    if (wait_until(steady_time())) return;  // serve() may already have consumed the wake-up of a stop
    while (steady_time() < rejoin_at)
      if (wait_until(rejoin_at)) return;
  }
}

result<void> incoming_connector::serve(group_member& member) {
  for (bool is_stopping = false;;) {
    const auto now = steady_time();
    if (is_stopping) member.begin_release(now);
    commands_->synchronize(*control_, member.problem() ? member.problem() : failure_);
    BV_ASSIGN(const auto due, member.turn(now));
    if (const auto joined_at = member.joined_at(); joined_at && now > *joined_at + recovered_after) failure_.reset();
    if (is_stopping && member.has_released(now)) return {};
    is_stopping = wait_until(due);
  }
}

bool incoming_connector::wait_until(timestamp due) {
  std::unique_lock lock(signal_->guard);
  signal_->raised.wait_for(lock, due - steady_time(), [this] { return std::exchange(signal_->is_woken, false); });
  return signal_->is_stopping;
}

}  // namespace bv::kafka
