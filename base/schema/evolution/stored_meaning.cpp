#include "base/schema/evolution/stored_meaning.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <string_view>
#include <utility>

#include "base/schema/cluster/meanings.hpp"

namespace bv::schema {
namespace {

constexpr std::size_t in_a_line_max = 5;

/// Types refer to each other by their place in the list.
class shape_list {
 public:
  std::uint32_t place_of(const struct_type& type) {
    const auto [known, fresh] = places_.emplace(&type, next());
    if (!fresh) return known->second;
    const auto place = known->second;
    told::shape made{
        .choice = type.is_union(), .discriminant = type.is_union() ? type.wire().discriminant : 0, .members = {}};
    shapes_.emplace_back();
    for (const auto& one : type.fields())
      made.members.push_back({.name = one.name,
                              .kind = static_cast<std::uint8_t>(one.of),
                              .element = static_cast<std::uint8_t>(one.element),
                              .shape = one.structure     ? place_of(*one.structure)
                                       : one.enumeration ? place_of(*one.enumeration)
                                                         : 0,
                              .slot = one.slot,
                              .default_bits = one.default_bits,
                              .presence = one.presence_slot ? *one.presence_slot + 1 : 0});
    shapes_[place - 1] = std::move(made);
    return place;
  }
  std::vector<told::shape> take() { return std::move(shapes_); }

 private:
  std::uint32_t place_of(const enum_type& type) {
    const auto [known, fresh] = places_.emplace(&type, next());
    if (!fresh) return known->second;
    auto& made = shapes_.emplace_back();
    for (const auto& value : type.values) made.members.emplace_back().name = value;
    return known->second;
  }
  [[nodiscard]] std::uint32_t next() const { return static_cast<std::uint32_t>(shapes_.size() + 1); }

  std::map<const void*, std::uint32_t> places_;
  std::vector<told::shape> shapes_;
};

bool knows(const told::shape& type, const std::string& name) {
  return std::ranges::find(type.members, name, &told::member::name) != type.members.end();
}

bool is_enum(const told::member& one) {
  const auto is = [](std::uint8_t number) { return number == static_cast<std::uint8_t>(kind::enumeration); };
  return is(one.kind) || is(one.element);
}

class comparison {
 public:
  comparison(const told::meanings& before, const told::meanings& now) : before_(before), now_(now) {}

  meaning_change all() {
    for (const auto& old : before_.aggregates) {
      const auto same = std::ranges::find(now_.aggregates, old.name, &told::aggregate::name);
      if (same == now_.aggregates.end()) {
        found_.unknown.push_back(old.name);
        continue;
      }
      shapes(old.name + ".Event", old.event, same->event);
      shapes(old.name + ".State", old.state, same->state);
    }
    for (const auto& fresh : now_.aggregates)
      if (std::ranges::find(before_.aggregates, fresh.name, &told::aggregate::name) == before_.aggregates.end())
        found_.added.push_back(fresh.name);
    return std::move(found_);
  }

 private:
  /// What comes from another node may name a place that is none.
  static const told::shape& at(const told::meanings& all, std::uint32_t place) {
    static const told::shape nothing;
    return place == 0 || place > all.shapes.size() ? nothing : all.shapes[place - 1];
  }

  void shapes(const std::string& where, std::uint32_t place_before, std::uint32_t place_now, bool of_enum = false) {
    if (!seen_.insert({place_before, place_now}).second) return;
    const auto& before = at(before_, place_before);
    const auto& now = at(now_, place_now);
    if (before.choice != now.choice || before.discriminant != now.discriminant)
      return misread(where, "has a different layout");
    const auto both = std::min(before.members.size(), now.members.size());
    for (std::size_t i = 0; i < both; ++i) {
      const auto& old = before.members[i];
      const auto& fresh = now.members[i];
      // Another thing only if one of the names was, or still is, that of another number.
      const bool renamed = old.name != fresh.name;
      const bool another = renamed && (knows(before, fresh.name) || knows(now, old.name));
      if (of_enum) {
        if (another) misread(where, "would be read as " + fresh.name + " instead of " + old.name);
      } else if (another) {
        misread(where + "." + old.name, "would be read as " + fresh.name);
      } else {
        members(where + "." + old.name, old, fresh);
      }
      if (renamed && !another) found_.renamed.push_back(where + "." + old.name + " is now called " + fresh.name);
    }
    for (auto i = both; i < before.members.size(); ++i)
      found_.gone.push_back(of_enum ? where + " can't be " + before.members[i].name + " any more"
                                    : where + "." + before.members[i].name + " was removed");
    for (auto i = both; i < now.members.size(); ++i) found_.added.push_back(where + "." + now.members[i].name);
  }

  void members(const std::string& where, const told::member& before, const told::member& now) {
    if (before.kind != now.kind || before.element != now.element || !before.shape != !now.shape)
      return misread(where, "has a different type");
    if ((before.presence == 0) != (now.presence == 0))
      return misread(where, before.presence == 0 ? "has become optional" : "is no longer optional");
    if (before.slot != now.slot || before.presence != now.presence)
      return misread(where, "has a different position in the message");
    if (before.default_bits != now.default_bits)
      misread(where, "has a different default, which changes every omitted value");
    if (before.shape != 0) shapes(where, before.shape, now.shape, is_enum(before));
  }

  void misread(const std::string& where, const std::string& how) { found_.misread.push_back(where + " " + how); }

  const told::meanings& before_;
  const told::meanings& now_;
  meaning_change found_;
  std::set<std::pair<std::uint32_t, std::uint32_t>> seen_;
};

}  // namespace

told::meanings meanings_of(std::vector<const aggregate_contract*> contracts) {
  std::ranges::sort(contracts, {}, [](const auto* one) { return std::string_view(one->name()); });
  shape_list shapes;
  told::meanings made;
  for (const auto* one : contracts) {
    const auto event = shapes.place_of(one->event_root()), state = shapes.place_of(one->state());
    made.aggregates.push_back({.name = one->name(), .event = event, .state = state});
  }
  made.shapes = shapes.take();
  return made;
}

bytes encoded_meanings(const std::vector<const aggregate_contract*>& contracts) {
  return told::encode(meanings_of(contracts));
}

meaning_change compare(const told::meanings& before, const told::meanings& now) {
  return comparison(before, now).all();
}

std::string in_a_line(const std::vector<std::string>& members) {
  std::string text;
  for (const auto& one : std::span(members).first(std::min(members.size(), in_a_line_max)))
    text += (text.empty() ? "" : "; ") + one;
  return members.size() > in_a_line_max ? text + "; and " + std::to_string(members.size() - in_a_line_max) + " more"
                                        : text;
}

}  // namespace bv::schema
