#include <bitvelocity/schedule.hpp>
#include <utility>

#include "sagas/engine/schedules/decide.hpp"
#include "sagas/engine/schedules/rule.hpp"

namespace bv {

result<timestamp> next_time(std::string_view rule, std::string_view zone, timestamp after) {
  return sagas::schedule::next_time(rule, zone, after);
}

sagas::call set_schedule(const schedule_definition& schedule) {
  return sagas::to<sagas::schedule::contract>(schedule.name, sagas::schedule::settings_of(schedule));
}

sagas::call remove_schedule(std::string name) {
  return sagas::to<sagas::schedule::contract>(std::move(name), sagas::schedule::remove{});
}

}  // namespace bv
