// A torn tail is cut when the journal opens: it was never acknowledged. What is dealt with here is corruption:
// batches that were durable, and may have been acknowledged, and do not check out now. To cut them off,
// as a torn tail, and let the leader send them again would take a promise back: this server has told a
// leader, or a majority through it, that it has them, and a candidate without them might be elected
// with its vote (Alagappan et al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST '18).
//
// So nothing is cut, and as long as the log is not whole the server does not take part:
// no vote, no success, no leadership. That is as safe as a server that is down, which
// may come back with the log that it had. It comes back with one that promises no less:
//
//  - A hole in what is known to be committed. What is committed at an index is the
//    same for ever, so any server that knows it to be committed has the very
//    batch. It is put in place; term, vote, and everything else stay as they were.
//  - A hole in the tail behind. Nobody can tell what was there, nor whether what lies around it is
//    of the same branch. So all of the tail is replaced at once by what is committed now at its
//    indexes: that is what the server would have if it had been level. Whatever it promised of the
//    tail is kept, for a promise counts only if it was committed, and then it is among that.
//  - A tail that is longer than what is committed, while nothing more is being written. A leader of a term that is not
//    older than this server's, who has committed everything in its own log, has all that was committed, and every entry
//    of its own term: what is not in its log was not committed, and can't be any more with this server's old word for
//    it, because that was given in a term in which no leader counts any more. So the log ends where the leader's does.
//
// A new tail can be of a later term than the server's. That term is saved first, as it is before an append.
//
// A tail is one commit. Of holes in what is committed a crash leaves some, which are
// as safe as they were before they were found, and are found again in the same way.
//
// Servers may answer late. A committed batch is right whenever it comes; where a leader's log ends is not, once
// this server has taken part again: so an answer bears the session, another number each time that a log is repaired.
#include "runtime/replication/log_repair.hpp"

#include <algorithm>
#include <utility>

#include "base/mutation.hpp"
#include "storage/batch.hpp"

namespace bv::replication {
namespace {

using storage::log_entry;
using storage::log_index;

constexpr std::size_t answer_bytes_max = std::size_t{1} << 20;

/// The group restarts in the term of its last batch. If only that batch held the term, its corruption would return the
/// server to an earlier term.
result<void> save_term_of(storage::journal& log, storage::shard_id shard, const log_entry& batch) {
  BV_ASSIGN(const auto opened, storage::batch_reader::open(batch.data));
  BV_ASSIGN(const auto saved, log.read_hard_state(shard));
  if (opened.term() <= saved.term || mutated("repaired-term-not-saved")) return {};
  return log.write_hard_state(shard, {opened.term(), 0});
}

}  // namespace

log_repair::log_repair(storage::shard_id shard, server_id self, log_index committed, environment around)
    : shard_(shard),
      self_(self),
      committed_(committed),
      around_(std::move(around)),
      session_(around_.host.random_below(~std::uint64_t{0})),
      tell_at_ms_(around_.host.now_ms() + between_words_ms) {}

void log_repair::tick() {
  if (phase_ == phase::quieting && around_.log.quiet(shard_)) {
    phase_ = phase::surveying;
    survey(log_index{});
  }
  if (phase_ != phase::asking) return;
  const auto now_ms = around_.host.now_ms();
  if (now_ms >= ask_at_ms_) {
    ++turn_;
    ask();
  }
  if (now_ms < tell_at_ms_) return;
  tell_at_ms_ = now_ms + between_words_ms;
  around_.tell(name() +
               " is waiting for a node with intact copies of its corrupt batches; if the other nodes are lost, restore "
               "a backup; if only this node cannot be repaired, replace it");
}

// --- What is corrupt ------------------------------------------------------------------------------------------------

void log_repair::survey(log_index from) {
  around_.host.in_background(
      [this, from, alive = std::weak_ptr(alive_), &log = around_.log, &host = around_.host, shard = shard_] {
        auto page = std::make_shared<result<storage::log_survey>>(log.survey(shard, from, survey_page_bytes));
        host.post([this, page, alive] {
          if (!alive.expired()) on_surveyed(std::move(*page));
        });
      });
}

void log_repair::on_surveyed(result<storage::log_survey> page) {
  if (!page) return end(failure(page.error()));
  for (const auto index : page->corrupt) {
    const auto through = page->corrupt_through.find(index);
    corrupt_.push_back({index, through == page->corrupt_through.end() ? index : through->second});
  }
  if (!page->at_end) return survey(page->next);
  look_at_holes();
}

void log_repair::look_at_holes() {
  const auto last = around_.log.bounds(shard_).last;
  committed_ = std::min(committed_, last);
  if (corrupt_.empty()) {
    if (!around_.log.bounds(shard_).sound) return put({}, last);
    return end(0);
  }
  std::uint64_t count = 0;
  for (const auto& found : corrupt_) count += found.through.value - found.from.value + 1;
  around_.tell(name() + ": " + std::to_string(count) + " batches are corrupt, starting at " +
               std::to_string(corrupt_.front().from.value) + "; fetching them from other nodes");
  if (mutated("corrupt-log-cut-off")) {
    const auto cut = around_.log.truncate_suffix(shard_, corrupt_.front().from);
    return end(cut.map([count] { return count; }));
  }
  for (const auto& [from, through] : corrupt_) {
    if (from > committed_) break;
    if (holes_.empty() || holes_.back().through.next() != from) holes_.push_back({from, from});
    holes_.back().through = std::min(through, committed_);
  }
  if (corrupt_.back().through > committed_) tail_.push_back({committed_.next(), last});
  phase_ = phase::asking;
  turn_ = around_.host.random_below(std::max<std::size_t>(around_.others().size(), 1));
  ask();
}

// --- What others have ----------------------------------------------------------------------------------------------

void log_repair::ask() {
  ask_at_ms_ = around_.host.now_ms() + ask_again_after_ms;
  const auto others = around_.others();
  if (others.empty()) return;
  const auto wanted = holes_.empty() ? missing_tail() : holes_.front();
  around_.peers.send({shard_.value, self_.value, others[turn_ % others.size()].value,
                      mend_request{wanted.from.value, wanted.through.value, session_}});
}

log_repair::hole log_repair::missing_tail() const {
  return {gathered_.empty() ? tail_.front().from : gathered_.back().index.next(), tail_.front().through};
}

void log_repair::receive(const mend_answer& what) {
  // What a server said before, while this one still took part, may be out of date: that its log ends there, above all.
  if (phase_ != phase::asking || what.session != session_) return;
  if (holes_.empty())
    take_tail(what);
  else
    take_committed(what);
}

std::vector<log_entry> log_repair::sound_entries(const mend_answer& what, hole of) const {
  std::vector<log_entry> sound;
  if (what.from != of.from.value) return sound;
  for (const auto& data : what.entries) {
    const auto one = open_entry(std::make_shared<const bytes>(data));
    const auto next = sound.empty() ? of.from : sound.back().index.next();
    if (!one || !one->covers(next) || next > of.through || one->index.value > what.committed) break;
    sound.push_back({one->index, data});
  }
  return sound;
}

void log_repair::take_committed(const mend_answer& what) {
  auto sound = sound_entries(what, holes_.front());
  if (sound.empty()) return;
  const auto through = sound.back().index;
  if (through > committed_) {
    // A range record reaches into the tail, so the rest of the log is replaced as one.
    tail_ = {{holes_.front().from, around_.log.bounds(shard_).last}};
    holes_.clear();
    return take_tail(what);
  }
  while (!holes_.empty() && holes_.front().through <= through) holes_.pop_front();
  if (!holes_.empty()) holes_.front().from = std::max(holes_.front().from, through.next());
  put(std::move(sound), around_.log.bounds(shard_).last);
}

void log_repair::take_tail(const mend_answer& what) {
  const auto& tail = tail_.front();
  auto sound = sound_entries(what, missing_tail());
  for (auto& one : sound) {
    gathered_bytes_ += one.data.size();
    gathered_.push_back(std::move(one));
  }
  if (gathered_bytes_ > tail_bytes_max)
    return end(
        failure(error_kind::internal, "tail_too_long",
                name() + " is corrupt and has too many entries that are not known to be committed; replace this node"));
  const log_index through{missing_tail().from.value - 1};
  if (through < tail.through) {
    const auto hard = around_.log.read_hard_state(shard_);
    if (!hard) return end(failure(hard.error()));
    const bool leader_has_no_more =
        what.leads && what.term >= hard->term.value && what.committed == what.last && through.value == what.committed;
    if (!leader_has_no_more) {
      if (!sound.empty()) ask();
      return;
    }
  }
  tail_.clear();
  put(std::exchange(gathered_, {}), through);
}

void log_repair::put(std::vector<log_entry> batches, log_index last) {
  if (!batches.empty())
    if (auto saved = save_term_of(around_.log, shard_, batches.back()); !saved) return end(failure(saved.error()));
  repaired_ += batches.size();
  if (auto written = around_.log.repair(shard_, std::move(batches), last); !written)
    return end(failure(written.error()));
  go_on();
}

void log_repair::go_on() {
  if (holes_.empty() && tail_.empty()) return end(repaired_);
  ask();
}

std::string log_repair::name() const { return "shard " + std::to_string(shard_.value); }

void log_repair::end(result<std::uint64_t> outcome) {
  phase_ = phase::done;
  around_.done(std::move(outcome));
}

mend_answer answer_repair(storage::journal& log, storage::shard_id shard, const mend_request& what,
                          mend_answer answer) {
  answer.from = what.from;
  answer.session = what.session;
  const auto through = std::min(what.through, answer.committed);
  if (what.from == 0 || what.from > through) return answer;
  auto page = log.read(shard, log_index{what.from}, answer_bytes_max);
  // Something further on may be corrupt here too.
  if (!page) page = log.read(shard, log_index{what.from}, 1);
  if (!page) return answer;
  // A range record may end after `through`.
  for (std::uint64_t next = what.from; auto& one : *page) {
    if (next > through || one.index.value > answer.committed) break;
    next = one.index.value + 1;
    answer.entries.push_back(std::move(one.data));
  }
  return answer;
}

}  // namespace bv::replication
