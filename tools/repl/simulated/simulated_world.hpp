#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "sim/plan/plan.hpp"
#include "sim/run/runner.hpp"
#include "tools/repl/simulated/simulated_client.hpp"
#include "tools/server/lua/session.hpp"

namespace bv::repl {

/// A scenario's world in the hands of somebody who types. Its time passes while a script waits for something, and
/// stands still in between; its clients and faults are at work as in `bv sim run`. One thread: the session's.
class simulated_world final : public session_time {
 public:
  /// Returns when shelves are filled and clients and faults are let loose.
  /// Errors: those of sim::runner; `world_failed` if it does not get that far.
  static result<std::unique_ptr<simulated_world>> begin(sim::plan what);

  /// Must go before the world.
  [[nodiscard]] std::unique_ptr<rpc::node_client> connect(std::string principal);
  /// Lets `advance` move the run. Scripts are not told the timeline entries of that time.
  void drive(const std::function<void(sim::runner&)>& advance);
  /// What scripts find as `sim`.
  [[nodiscard]] session_extension extension();

  [[nodiscard]] std::chrono::steady_clock::time_point now() const override;
  [[nodiscard]] std::chrono::steady_clock::time_point end() const override;
  void pass(std::chrono::steady_clock::time_point until, const std::function<bool()>& enough) override;

 private:
  explicit simulated_world(sim::plan what);
  [[nodiscard]] duration since_begin() const;
  /// Lines of what happened since the last call; the newest ones, if there are many.
  boost::json::array told();
  result<boost::json::value> step(std::uint64_t count);
  result<boost::json::value> strike(std::string_view kind, const boost::json::object& how);
  boost::json::array nodes();
  boost::json::array violations() const;
  result<boost::json::value> finish();

  const sim::plan what_;
  committed_events events_;
  std::unique_ptr<sim::runner> run_;  ///< what has ended stays, but for its nodes
  timestamp began_;
  std::size_t told_ = 0;
  bool over_ = false;
};

}  // namespace bv::repl
