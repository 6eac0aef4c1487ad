#include "sagas/engine/supervisor/supervisor.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <tuple>
#include <utility>

#include "base/mutation.hpp"
#include "base/probes/probe.hpp"
#include "sagas/engine/core.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "sagas/engine/saga_entity.hpp"
#include "sagas/engine/workflow/compensation.hpp"

namespace bv::sagas {
namespace {

template <class Element>
void copy_after(std::size_t kept, const std::vector<Element>& from, std::vector<Element>& to) {
  to.resize(from.size());
  for (auto i = kept; i < from.size(); ++i) to[i] = from[i];
}

/// `to = from` for a later state of the same run; `from` ends up unchanged. The ended steps of a running workflow are
/// immutable, so they are not copied again, except for the last `uncommitted` ones in `to`.
void update_state(run::state& to, run::state& from, std::uint32_t uncommitted) {
  const bool grows = to.is_workflow && to.iteration == from.iteration && to.status == run::status::running &&
                     from.status == run::status::running;
  if (!grows) {
    to = from;
    return;
  }
  const std::size_t kept = to.current - std::min(to.current, uncommitted);
  copy_after(kept, from.steps, to.steps);
  copy_after(kept, from.history, to.history);
  std::tuple lists(std::exchange(to.steps, {}), std::exchange(to.history, {}), std::exchange(from.steps, {}),
                   std::exchange(from.history, {}));
  to = from;
  std::tie(to.steps, to.history, from.steps, from.history) = std::move(lists);
}

bool has_nothing_left(const run::state& state) { return is_over(state.status) && !is_active(state); }

/// Releases the memory of `to`, and keeps what a supervisor needs of a run that has nothing left to do.
void keep_only_end(run::state& to, const run::state& ended) {
  const auto status = ended.status;
  const auto iteration = ended.iteration;
  auto trace = std::move(to.trace), correlation = std::move(to.correlation);
  if (&to != &ended) std::tie(trace, correlation) = std::tie(ended.trace, ended.correlation);
  std::destroy_at(&to);  // an assignment would keep the capacity of its strings
  std::construct_at(&to);
  to.status = status;
  to.iteration = iteration;
  to.trace = std::move(trace);
  to.correlation = std::move(correlation);
}

}  // namespace

supervisor::supervisor(const entity_key& self, runtime::companion_services& services,
                       std::shared_ptr<engine_parts> engine)
    : self_(self), services_(services), engine_(std::move(engine)) {}

void supervisor::committed(const runtime::entity_state& state, std::uint64_t version) {
  const auto& entity = static_cast<const saga_entity&>(state);
  if (entity.input) input_ = std::move(entity.input);
  const auto status_before = latest_.status;
  if (has_nothing_left(entity.value))
    keep_only_end(latest_, entity.value);
  else
    update_state(latest_, entity.value, 0);
  if (latest_version_ == 0 && entity.loaded) {
    recovered_ = true;
    uncertain_ = position{latest_.iteration, latest_.current, latest_.status};
  }
  trace_committed(entity.value, latest_version_ == 0 && entity.loaded);
  latest_version_ = version;
  if (status_before != run::status::unstarted && status_before != latest_.status) {
    count_status();
    if (is_over(latest_.status) && !entity.value.signals.empty()) report_unread_signals(entity.value);
  }
  settle();
}

/// Until the run has ended, latest_ and working_ are copies of its state.
std::size_t supervisor::size_bytes(std::size_t state_size_bytes) const {
  return sizeof *this + (has_nothing_left(latest_) ? 0 : 2 * state_size_bytes);
}

void supervisor::settle() {
  if (flushing_ || latest_version_ < known_version_) return;  // the answer, or the commit, is still to come
  const bool same_step = working_.is_workflow && !is_over(latest_.status) && latest_.progress == known_progress_;
  if (same_step) known_version_ = latest_version_;
  if (reread_ || latest_version_ != known_version_) return adopt();
  drive();
}

void supervisor::adopt() {
  if (working_.is_workflow) leave_workflow_state();
  if (latest_.iteration != working_.iteration) {
    definition_ = nullptr;
    if (latest_.restarts > 0) input_.reset();
  }
  update_state(working_, latest_, 1);
  if (trace_) trace_->on_working(working_);
  known_version_ = latest_version_;
  known_progress_ = latest_.progress;
  reread_ = false;
  pending_.clear();
  open_.reset();
  withheld_ = false;
  woken_for_ = {};
  ++epoch_;
  drive();
}

bool supervisor::at_work() const {
  return working_.status == run::status::running || working_.status == run::status::compensating;
}

supervisor::position supervisor::current_position() const {
  return {working_.iteration, working_.current, working_.status};
}

const step& supervisor::options() const {
  return working_.is_workflow ? planned_options_ : definition_->steps[working_.current];
}

void supervisor::drive() {
  if (reread_) return;  // adopt() follows
  while (under_way_ == 0 || open_) {
    if (!working_.children_to_cancel.empty()) {
      cancel_children();
      break;
    }
    if (!at_work()) {
      if (!pending_.empty())
        flush();
      else if (!flushing_)
        tell_followers();
      break;
    }
    if (!open_ && !open_step()) break;
    launch();
    if (!open_->settled()) {
      if (!withheld_) await_sagas();
      break;
    }
    if (open_->failed()) {
      fail_step();
      break;
    }
    if (lacks_results(working_)) {
      record_results();
      break;
    }
    if (!finish_step()) break;
  }
  arm();
  let_go();
}

/// A saga that has ended stays in its shard's memory for minutes. The supervisor then needs only its final status: a
/// later join commits the whole state again.
void supervisor::let_go() {
  const bool settled = !flushing_ && pending_.empty() && under_way_ == 0 && latest_version_ == known_version_;
  if (!settled || !has_nothing_left(working_)) return;
  if (!working_.definition.empty()) keep_only_end(working_, working_);  // otherwise it is a summary already
  std::exchange(pending_, {});
  input_.reset();
  cause_.reset();
  planned_.reset();
  if (std::exchange(armed_, {}) != timestamp{}) services_.cancel_alarm();
}

result<void> supervisor::find_definition() {
  if (definition_) return {};
  const auto* found = engine_->known.find(working_.definition, working_.version);
  BV_TRY(check_resumable(found, working_));
  auto decoded = input_ && !working_.is_workflow ? result<saga_input>(input_) : found->decode_input(working_.input);
  if (!decoded) return failure(error_kind::internal, "saga_input_unreadable", describe(decoded.error()));
  definition_ = found;
  input_ = *std::move(decoded);
  return {};
}

/// False if the run is being parked.
bool supervisor::load_definition() {
  const auto found = find_definition();
  if (!found) give_up(found.error());
  return found.has_value();
}

/// False if the step can't begin now; whatever lets it begin calls drive() again.
bool supervisor::open_step() {
  if (working_.is_workflow) return open_workflow_step();
  if (!load_definition()) return false;
  if (!may_begin()) {
    flush();
    return false;
  }
  const auto& step = definition_->steps[working_.current];
  if (is_to_come(working_.steps[working_.current].retry_at)) return false;
  if (!step.signal.empty() && working_.status == run::status::running) {
    const auto came = std::ranges::find(working_.signals, step.signal, &run::signal::name);
    if (came == working_.signals.end()) return false;
    pending_.push_back({static_cast<std::uint16_t>(working_.current), {came->payload}});
    flush();
    return false;
  }
  auto branches = branches_of(*definition_, input_.get(), self_.id(), working_);
  if (!branches) {
    if (!flushing_)
      engine_->notes({runtime::note_level::error, "a saga's step function failed: " + describe(branches.error()),
                      self_.text(), latest_.trace, latest_.correlation, true});
    give_up(branches.error());
    return false;
  }
  open_.emplace(*std::move(branches), step);
  return true;
}

bool supervisor::may_begin() const {
  if (pending_.empty() && !flushing_) return true;
  return working_.status == run::status::running ? !needs_journal_before(*definition_, working_.current)
                                                 : definition_->journaled == progress::checkpoints;
}

/// False if the run is being parked instead.
bool supervisor::finish_step() {
  run::finished done{static_cast<std::uint16_t>(working_.current), {}};
  if (working_.status == run::status::running) {
    const auto filled = add_results(done);
    if (!filled) {
      give_up(filled.error());
      return false;
    }
  }
  open_.reset();
  if (under_way_ > 0) abandon_calls();  // they have lost a race
  const auto now = services_.now();
  if (pending_.empty()) {
    pending_since_ = now;
    if (!working_.is_workflow) pending_.reserve(working_.steps.size());
  }
  on_finished(definition_, working_, done, now);
  if (trace_) trace_->on_working(working_);
  pending_.push_back(std::move(done));
  reach_probe("between_saga_steps");
  return true;
}

void supervisor::give_up(const error& cause) {
  const std::string name = working_.current < working_.steps.size() ? working_.steps[working_.current].name : "";
  flush(run::broken{.step = static_cast<std::uint16_t>(working_.current),
                    .fault = to_fault(cause, name),
                    .final = true,
                    .refused = {},
                    .retry_after_ms = 0});
}

// --- The journal -------------------------------------------------------------------------------------------

void supervisor::flush(std::optional<run::broken> broken) {
  if (flushing_) return;
  flushing_ = true;
  flushed_ = pending_.size();
  const bool reread = broken || proposal_;
  run::command found = run::advance{working_.is_workflow ? known_progress_ : known_version_, pending_,
                                    std::move(broken), proposal_, proposal_ ? update_ : std::nullopt};
  advance_ = run::contract::encode(found);
  send_advance(decoded_value(std::move(found), advance_), reread, true);
}

void supervisor::send_advance(decoded_value value, bool reread, bool is_first) {
  // Without a command id: at another version it is without effect, so it needs no memory to be safe.
  auto request = request_to(self_, advance_, {});
  request.value = std::move(value);
  services_.ask(std::move(request), [this, reread, is_first](const result<runtime::receipt>& done) {
    if (done) return advanced(*done, reread);
    if (is_refusal(done.error().kind) || (is_first && done.error().code == "cluster_upgrading"))
      engine_->notes({runtime::note_level::error, "a saga can't record its progress: " + describe(done.error()),
                      self_.text(), latest_.trace, latest_.correlation});
    services_.after(own_retry, [this, reread] { send_advance({}, reread, false); });
  });
}

void supervisor::advanced(const runtime::receipt& done, bool reread) {
  bytes().swap(advance_);
  if (done.events.empty()) {
    // Somebody else was first: what they did is in latest_. If nobody was, asking at once would change nothing.
    const auto again = [this] {
      flushing_ = false;
      reread_ = true;
      settle();
    };
    return latest_version_ == known_version_ ? services_.after(own_retry, again) : again();
  }
  flushing_ = false;
  engine_->measured.advances.add();
  known_version_ = done.version;
  pending_.erase(pending_.begin(), pending_.begin() + static_cast<std::ptrdiff_t>(flushed_));
  pending_since_ = services_.now();
  if (reread)
    proposal_.reset();
  else
    known_progress_ += done.events.size();
  // The journal decides what a failure leads to; a signal that was used is gone from the state. Only the committed
  // state of a workflow has all its followers.
  const bool workflow_ended = working_.is_workflow && !at_work() && pending_.empty();
  reread_ = reread || !working_.awaited_signal.empty() || workflow_ended;
  const bool undoing = working_.status == run::status::compensating;
  (undoing ? engine_->measured.steps_undone : engine_->measured.steps_done).add(flushed_);
  settle();
}

void supervisor::count_status() {
  auto& counted = engine_->measured;
  switch (latest_.status) {
    case run::status::completed: return services_.count_at_commit(counted.completed);
    case run::status::compensated: return services_.count_at_commit(counted.compensated);
    case run::status::cancelled: return services_.count_at_commit(counted.cancelled);
    case run::status::parked: {
      services_.count_at_commit(counted.parked);
      const bool at_step = latest_.current < latest_.steps.size();
      const auto fault = (at_step ? latest_.steps[latest_.current].fault : latest_.fault).value_or(run::fault{});
      const auto failed = at_step ? "step '" + fault.step + "'" : "its function";
      return engine_->notes({runtime::note_level::error,
                             "a saga is parked: " + failed + " failed with " + fault.code + ": " + fault.message +
                                 "; see `bv deadletters show " + std::string(self_.id()) + "`",
                             self_.text(), latest_.trace, latest_.correlation});
    }
    default: return;
  }
}

/// A signal that only ends the pause of a polling step is never read.
void supervisor::report_unread_signals(const run::state& ended) {
  const auto* saga = engine_->known.find(ended.definition, ended.version);
  std::set<std::string_view> names;
  for (const auto& signal : ended.signals) {
    if (saga && std::ranges::count(saga->steps, signal.name, &step::wake_signal) > 0) continue;
    engine_->measured.unread_signals.add();
    names.insert(signal.name);
  }
  for (const auto name : names)
    engine_->notes({runtime::note_level::warning,
                    "a run has ended without reading the signal '" + std::string(name) +
                        "', which stays in its state; see `bv sagas show " + std::string(self_.id()) + "`",
                    self_.text(), ended.trace, ended.correlation});
}

// --- Time ------------------------------------------------------------------------------------------

void supervisor::arm() {
  timestamp next;
  const auto wish = [&](timestamp at) {
    if (at != timestamp{} && (next == timestamp{} || at < next)) next = at;
  };
  // A workflow's wait can last months. The shard keeps the timer of an inactive entity.
  const bool shard_wakes = latest_.is_workflow && !is_active(latest_);
  if (const auto due = wake_at(latest_); due != woken_for_ && !flushing_ && !shard_wakes) wish(due);
  if (needs_function(working_) && resume_at_ > services_.now()) wish(resume_at_);
  if (!pending_.empty() && !flushing_) wish(pending_since_ + unjournaled_max);
  wish(slow_calls_due());
  const bool before_step = at_work() && !open_ && working_.current < working_.steps.size();
  if (before_step && is_to_come(working_.steps[working_.current].retry_at) && !mutated("retry-not-armed"))
    wish(working_.steps[working_.current].retry_at);
  if (next == timestamp{} || (armed_ != timestamp{} && armed_ <= next)) return;
  armed_ = next;
  services_.set_alarm(std::max(next - services_.now(), duration::zero()), [this, next] {
    if (armed_ != next) return;  // another came first
    armed_ = {};
    tick();
  });
}

void supervisor::tick() {
  send_slow_calls();
  const auto now = services_.now();
  const auto due = wake_at(latest_);
  const bool is_due = due != timestamp{} && due <= now && due != woken_for_;
  if (!pending_.empty() && (is_due || pending_since_ + unjournaled_max <= now)) {
    flush();  // what is due may be done already, and only the journal does not know
  } else if (is_due && !flushing_ && !report_timeout(due)) {
    woken_for_ = due;
    wake();
  }
  drive();
}

void supervisor::wake() {
  services_.ask(request_to(self_, run::contract::encode(run::command(run::wake{})), {}),
                [this](result<runtime::receipt> done) {
                  if (!done) services_.after(own_retry, [this] { wake(); });
                });
}

}  // namespace bv::sagas
