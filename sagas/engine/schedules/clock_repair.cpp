#include "sagas/engine/schedules/clock_repair.hpp"

#include <memory>
#include <optional>
#include <utility>

#include "runtime/common/listing.hpp"
#include "runtime/common/rows.hpp"
#include "runtime/refusal.hpp"
#include "sagas/engine/schedules/decide.hpp"

namespace bv::sagas::schedule {
namespace {

/// One pass over the states in the read model of schedules.
class clock_repair : public std::enable_shared_from_this<clock_repair> {
 public:
  static constexpr duration retry_delay = std::chrono::seconds{1};

  clock_repair(runtime::startup_host host, runtime::note_handler notes)
      : host_(std::move(host)), notes_(std::move(notes)) {}

  void scan_page() {
    constexpr std::size_t page_rows_max = 256;
    std::size_t rows = 0;
    std::optional<entity_key> ahead;
    bytes next = from_;
    const auto visit = [&, now = host_.now()](bytes_view key, bytes_view value) {
      next = bytes(key) + '\0';
      if (state current; decode(value, current) && is_ahead_of(current, now)) {
        key.remove_prefix(prefix_.size());
        const auto slash = key.find('/');
        ahead = entity_key::trusted(key.substr(0, slash), type_name, key.substr(slash + 1));
      }
      return !ahead && ++rows < page_rows_max;
    };
    if (!host_.find_view(list_name)->scan(from_, common::after_all(prefix_), false, visit))
      return continue_at(from_, retry_delay);
    if (ahead) return reset(*ahead, next);
    if (rows == page_rows_max) continue_at(next, {});
  }

 private:
  void continue_at(const bytes& key, duration delay) {
    host_.schedule(delay, [self = shared_from_this(), key] {
      self->from_ = key;
      self->scan_page();
    });
  }

  void reset(const entity_key& key, const bytes& next) {
    runtime::command_request request;
    request.entity = key;
    request.command = contract::encode(command(tick{}));
    request.from.source = runtime::origin::node;
    host_.entities.ask(
        std::move(request), [self = shared_from_this(), key, next](const result<runtime::receipt>& response) {
          if (!response && !runtime::is_refusal(response.error().kind) && response.error().kind != error_kind::internal)
            return self->continue_at(self->from_, retry_delay);
          const auto subject = "schedule " + std::string(key.id()) + " was planned by a clock that was ahead, and ";
          if (!response)
            self->notes_(
                {runtime::note_level::error, subject + "cannot be reset: " + describe(response.error()), key.text()});
          else if (!response->events.empty())
            self->notes_({runtime::note_level::warning, subject + "has been reset", key.text()});
          self->continue_at(next, {});
        });
  }

  const runtime::startup_host host_;
  const runtime::note_handler notes_;
  const bytes prefix_ = common::row_key('s', {""});
  bytes from_ = prefix_;
};

}  // namespace

void repair_after_clock_jumps(const runtime::startup_host& host, const runtime::note_handler& notes) {
  const auto repair = [host, notes] { std::make_shared<clock_repair>(host, notes)->scan_page(); };
  // The delay lets the read model apply the last events from before the step.
  host.on_clock_set_back([later = host.schedule, repair] { later(clock_repair::retry_delay, repair); });
  repair();
}

}  // namespace bv::sagas::schedule
