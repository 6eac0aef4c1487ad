#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <utility>

#include "protocols/edge/door/door.hpp"
#include "protocols/edge/door/read_gate.hpp"
#include "protocols/edge/live/signal_exchange.hpp"
#include "protocols/edge/shares/reading_room.hpp"
#include "runtime/read_models/consistent_query.hpp"

namespace bv::edge {

/// One authorized call of a query: it waits for the read models, runs in the reading room, and redacts the response.
class query_call : public std::enable_shared_from_this<query_call> {
 public:
  struct environment {
    const guard& entities;
    const event_source& source;
    signal_exchange& signals;
    reading_room& room;
    std::shared_ptr<personal_keys> keys;  ///< may be null
    time_source now;
  };

  /// `query` must live as long as `around`.
  query_call(std::shared_ptr<const environment> around, caller who, const runtime::query_handler& query,
             bytes parameters, runtime::consistency wanted)
      : around_(std::move(around)),
        who_(std::move(who)),
        query_(query),
        parameters_(std::move(parameters)),
        accepts_stale_(wanted == runtime::consistency::stale),
        execution_(around_->source.entities, query) {}

  /// Calls `answer` once, on any thread.
  void start(const read_gate& gate, door::handler<bytes> answer);

 private:
  void prepare(const door::handler<void>& then);
  void run(const reading_room::preparation& first);
  /// Nothing if the call must be prepared again.
  result<std::optional<bytes>> read();

  const std::shared_ptr<const environment> around_;
  const caller who_;
  const runtime::query_handler& query_;
  const bytes parameters_;
  const bool accepts_stale_;
  runtime::consistent_query execution_;
  door::handler<bytes> answer_;
};

inline void query_call::start(const read_gate& gate, door::handler<bytes> answer) {
  answer_ = gate.before(std::move(answer));
  run([&](const door::handler<void>& then) {
    gate.check([self = shared_from_this(), then](const result<void>& allowed) {
      allowed ? self->prepare(then) : then(allowed);
    });
  });
}

inline void query_call::prepare(const door::handler<void>& then) {
  accepts_stale_ && !execution_.lacks_rows() ? then({}) : execution_.prepare(then);
}

inline void query_call::run(const reading_room::preparation& first) {
  around_->room.read<std::optional<bytes>>(
      who_, first, [this] { return read(); },
      [self = shared_from_this()](result<std::optional<bytes>> found) {
        if (!found) return self->answer_(failure(found.error()));
        if (*found) return self->answer_(**std::move(found));
        self->run([&](const door::handler<void>& then) { self->prepare(then); });
      });
}

inline result<std::optional<bytes>> query_call::read() {
  runtime::asking from{{.principal = who_.principal(), .source = who_.source(), .roles = who_.role_names()},
                       around_->now()};
  from.accepts_stale = accepts_stale_;
  from.grants = [this](std::string_view scope) { return holds(who_.scopes(), scope); };
  from.signals = [this](const entity_key& entity, std::string_view name) {
    auto active = around_->signals.active(entity, name);
    const auto& is_blocked = around_->source.is_blocked;
    if (!is_blocked || active.empty()) return active;
    execution_.use_all_models();
    std::erase_if(active, [&](const runtime::active_signal& signal) {
      return is_blocked(entity.tenant(), signal.principal, who_.principal());
    });
    return active;
  };
  from.may_read = [this](const entity_key& entity) { return around_->entities.check_full_read(who_, entity); };
  const auto reader = around_->entities.visibility_of(who_);
  source_check sources{reader};
  from.reads_source = std::ref(sources);
  if (around_->keys) from.open = [this](std::string_view sealed) { return around_->keys->open(sealed); };
  auto response = execution_.answer(parameters_, from, who_.tenant());
  BV_TRY(sources.outcome);
  if (!response) return std::optional<bytes>();
  BV_ASSIGN(auto found, *std::move(response));
  BV_TRY(around_->source.redaction.redact(query_.contract().answer(), found, {}, reader));
  return std::optional(std::move(found));
}

}  // namespace bv::edge
