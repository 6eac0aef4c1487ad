// Who knows a trade knows how one goes about it. Somebody who has never heard of an aggregate can still find out what
// its author did not think of: he goes through the commands in the order in which the contract has them, which mostly
// is that of a thing's life, and half of the time does something else instead.
#include "sim/plan/crowd.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>

#include "base/assert.hpp"
#include "base/ean13.hpp"
#include "sim/plan/lots.hpp"
#include "sim/plan/made_up_body.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {
namespace {

using schema::aggregate_contract;
using schema::entity_source;

std::string person(std::uint64_t number) { return "p" + std::to_string(number); }

/// Where ids of the type come from: the first route that makes one, else any.
const schema::route* maker_of(const aggregate_contract& type) {
  const schema::route* any = nullptr;
  for (const auto& command : type.commands())
    for (const auto& route : command.routes) {
      if (route.entity != entity_source::path) return &route;
      if (any == nullptr) any = &route;
    }
  return any;
}

bool can_be_sent(const schema::command_type& one) { return !one.internal && one.sender != schema::sender::sagas; }

/// Texts in the state that a command has under the same name: a
/// code, say, that only the aggregate knows. By name, the path.
std::map<std::string, std::string, std::less<>> texts_to_keep(const aggregate_contract& type) {
  std::map<std::string, std::string, std::less<>> found;
  const auto is_asked_for = [&](const std::string& name) {
    return std::ranges::any_of(
        type.commands(), [&](const auto& one) { return can_be_sent(one) && one.parameters->find(name) != nullptr; });
  };
  const auto look_at = [&](const schema::struct_type& in, const std::string& before) {
    for (const auto& field : in.fields())
      if (field.of == schema::kind::text && !field.internal && is_asked_for(field.name))
        found.emplace(field.name, before + field.name);
  };
  look_at(type.state(), "");
  for (const auto& field : type.state().fields())
    if (field.of == schema::kind::list && field.element == schema::kind::structure && !field.internal)
      look_at(*field.structure, field.name + ".0.");
  return found;
}

/// One of the crowd, step by step.
class stranger {
 public:
  stranger(const crowd& of, const crowd_place& in, const aggregate_contract& type, std::uint32_t number,
           runtime::random_source chance)
      : of_(of),
        in_(in),
        type_(type),
        name_(of.type + "-" + std::to_string(number)),
        person_((number - 1) % of.entities + 1),
        to_keep_(texts_to_keep(type)),
        chance_(chance) {
    for (const auto& one : type.commands())
      if (can_be_sent(one)) commands_.push_back(&one);
  }

  client_script script(duration start, std::uint16_t node) && {
    auto now = start;
    for (auto left = commands_.empty() ? 0 : lots::up_to(of_.commands_max, chance_); left > 0 && now < in_.over_at;
         --left) {
      do_something();
      const auto time = lots::time_in(of_.think, chance_);
      now += time;
      if (time > duration{} && now < in_.over_at) steps_.emplace_back(std::in_place_type<wait_step>, time);
    }
    return {name_, person(person_), start, node, std::move(steps_)};
  }

 private:
  void do_something() {
    const auto thing = 1 + chance_.below(of_.entities);
    auto& next = next_[thing];
    const auto& command =
        *(chance_.below(2) == 0 ? commands_[next++ % commands_.size()] : commands_[chance_.below(commands_.size())]);
    const bool is_his =
        std::ranges::any_of(command.routes, [](const auto& one) { return one.entity == entity_source::principal; });
    const auto entity = type_.name() + "/" + crowd_id(type_, is_his ? person_ : thing, in_.in);
    auto body = make_up_body(
        type_, command, [this](std::string_view field) { return known(field); },
        [this](std::string_view field) { return make_id(field); }, chance_);
    if (!body) return;
    const auto copies = lots::happens(of_.duplicate_percent, chance_) ? 1 + lots::up_to(3, chance_) : 1;
    steps_.push_back(ask_step{entity, command.name, *std::move(body), copies, true});
    if (lots::happens(of_.look_percent, chance_)) look(entity);
  }

  void look(const std::string& entity) {
    view_step step{.entity = entity, .stale = chance_.below(3) == 0};
    if (!to_keep_.empty()) {
      const auto& [field, path] =
          *std::next(to_keep_.begin(), static_cast<std::ptrdiff_t>(chance_.below(to_keep_.size())));
      step.keep = path;
      remember(field, "{" + path + "}");
    }
    steps_.push_back(std::move(step));
  }

  /// An id that the edge would make up. Now and then it is one that was used before, as when somebody tries again.
  std::string make_id(std::string_view field) {
    auto& mine = known_[std::string(field)];
    if (!mine.empty() && lots::happens(20, chance_)) return mine[chance_.below(mine.size())];
    auto made = name_ + "-" + std::to_string(++made_);
    remember(field, made);
    return made;
  }

  void remember(std::string_view field, const std::string& text) {
    auto& mine = known_[std::string(field)];
    if (std::ranges::find(mine, text) == mine.end()) mine.push_back(text);
  }

  [[nodiscard]] bool refers_to(std::string_view field, const aggregate_contract& other) const {
    return of_.follows_references && std::ranges::any_of(commands_, [&](const auto* command) {
             const auto* const found = command->parameters->find(field);
             return found != nullptr && found->refers == other.name();
           });
  }

  std::vector<std::string> known(std::string_view field) {
    std::vector<std::string> all;
    if (const auto mine = known_.find(field); mine != known_.end()) all = mine->second;
    for (const auto& one : in_.in.props)
      if (const auto* kind = find_prop_kind(in_.in.hosted, one.kind); kind != nullptr && kind->name == field)
        all.push_back(one.name);
    for (const auto* const type : in_.contracts)
      if (field == type->name() || field == type->name() + "Id" || type == &type_ || refers_to(field, *type))
        for (std::uint32_t number = 1; number <= of_.entities; ++number) all.push_back(crowd_id(*type, number, in_.in));
    return all;
  }

  const crowd& of_;
  const crowd_place& in_;
  const aggregate_contract& type_;
  const std::string name_;
  const std::uint64_t person_;  ///< in whose name he acts
  const std::map<std::string, std::string, std::less<>> to_keep_;
  runtime::random_source chance_;
  std::vector<const schema::command_type*> commands_;
  std::map<std::uint64_t, std::size_t> next_;  ///< by thing: the next command of its life
  std::map<std::string, std::vector<std::string>, std::less<>> known_;
  std::uint64_t made_ = 0;
  std::vector<client_step> steps_;
};

}  // namespace

std::string crowd_id(const aggregate_contract& type, std::uint64_t number, const plan& in) {
  for (const auto* book : playbooks_of(in.hosted))
    if (book->id_of != nullptr)
      if (auto own = book->id_of(type.name(), number, in); !own.empty()) return own;
  const auto* const made = maker_of(type);
  if (made != nullptr && made->entity == entity_source::principal) return person(number);
  if (made != nullptr && made->entity == entity_source::ean13) return ean13_for(number);
  return (made == nullptr ? "" : made->prefix) + type.name() + "-" + std::to_string(number);
}

std::vector<client_script> make_crowd(const crowd& of, const crowd_place& in) {
  const auto type = std::ranges::find(in.contracts, of.type, [](const auto* one) { return one->name(); });
  BV_ASSERT(type != in.contracts.end(), "the reader of the file has looked for it");
  std::vector<client_script> clients;
  duration start{};
  for (std::uint32_t number = 1; number <= of.users; ++number) {
    runtime::random_source chance(runtime::derive_seed(in.seed, "crowd/" + of.type + "/" + std::to_string(number)));
    start += lots::time_in(of.arrival, chance);
    clients.push_back(stranger(of, in, **type, number, chance)
                          .script(start, static_cast<std::uint16_t>((number - 1) % in.in.where.nodes)));
  }
  return clients;
}

}  // namespace bv::sim
