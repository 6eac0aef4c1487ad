// Whoever looks for a bug should not have to think of the fault that shows it. Nodes that stand
// still and clocks that jump are as likely here as crashes: a node that starts anew rings the
// timers that are overdue before it hears anybody, one that only stood still does not, and so a
// seat that is sold twice at the end of a hold is never seen while nodes do nothing worse than die.
#include "sim/plan/scenario/any_fault.hpp"

#include <array>
#include <utility>

namespace bv::sim {
namespace {

using std::chrono::milliseconds;

enum class mishap { crash, pause, clock, link, stop, slow_disk, disk_error, disk_full, processor };
/// Each has as many lots as it stands here.
constexpr std::array mishaps_by_lot{mishap::crash,     mishap::crash,      mishap::crash,     mishap::pause,
                                    mishap::pause,     mishap::pause,      mishap::clock,     mishap::clock,
                                    mishap::link,      mishap::link,       mishap::link,      mishap::stop,
                                    mishap::slow_disk, mishap::disk_error, mishap::disk_full, mishap::processor};

constexpr milliseconds clock_off_max{10'000};
constexpr std::uint64_t drift_ppm_max = 500;

class misfortune {
 public:
  misfortune(std::uint16_t node, const reading& of, runtime::random_source& chance)
      : at_(target_name(node)), clustered_(of.clustered), chance_(chance) {}

  fault_action draw() {
    switch (mishaps_by_lot[chance_.below(mishaps_by_lot.size())]) {
      case mishap::crash: return crash_fault{.down = while_of(milliseconds{5'000})};
      case mishap::pause: return pause_fault{while_of(milliseconds{20'000})};
      case mishap::clock: return clock_fault{{either_way(clock_off_max), drift()}};
      case mishap::link: return link();
      case mishap::stop: return stop_fault{while_of(milliseconds{5'000})};
      case mishap::slow_disk:
        return slow_disk_fault{while_of(milliseconds{10'000}),
                               {milliseconds{20}, milliseconds{100 + 100 * chance_.below(4)}}};
      case mishap::disk_error: return disk_error_fault{while_of(milliseconds{3'000})};
      case mishap::disk_full: return disk_full_fault{while_of(milliseconds{8'000})};
      case mishap::processor: break;
    }
    return processor_fault{static_cast<sagas::mock_response>(chance_.below(4)),
                           {{}, milliseconds{1'000 * chance_.below(10)}},
                           while_of(milliseconds{40'000})};
  }

 private:
  [[nodiscard]] bool heads() { return chance_.below(2) == 0; }

  /// Blinks are as likely as what lasts: some bugs need the one, some the other.
  duration while_of(milliseconds longest) {
    for (std::uint64_t thinner = chance_.below(3); thinner > 0; --thinner) longest /= 10;
    return milliseconds{1 + chance_.below(static_cast<std::uint64_t>(longest.count()))};
  }
  duration either_way(milliseconds most) { return heads() ? while_of(most) : -while_of(most); }
  std::int64_t drift() {
    return static_cast<std::int64_t>(chance_.below(2 * drift_ppm_max + 1)) - static_cast<std::int64_t>(drift_ppm_max);
  }

  link_fault link() {
    link_fault made{
        .a = at_, .b = "clients", .one_way = heads(), .conditions = {}, .lasts = while_of(milliseconds{10'000})};
    if (clustered_ && heads())
      made.b = others_name;
    else if (heads())
      made.b = "processor";
    if (heads()) std::swap(made.a, made.b);
    auto& now = made.conditions;
    now.cut = heads();
    if (now.cut) return made;
    now.loss_percent = heads() ? 50 : 0;
    now.duplicate_percent = heads() ? 50 : 0;
    if (heads()) now.delay = {milliseconds{1}, milliseconds{500}};
    return made;
  }

  const std::string at_;
  const bool clustered_;
  runtime::random_source& chance_;
};

}  // namespace

fault any_fault(trigger when, std::uint16_t node, const reading& of, runtime::random_source& chance) {
  return {std::move(when), node, misfortune(node, of, chance).draw()};
}

std::uint16_t any_node(const reading& of, runtime::random_source& chance) {
  if (of.clustered && chance.below(3) == 0) return the_leader;
  return static_cast<std::uint16_t>(chance.below(of.nodes));
}

}  // namespace bv::sim
