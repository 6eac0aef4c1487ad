#include "sim/plan/made_up_body.hpp"

#include <algorithm>
#include <boost/json.hpp>
#include <set>

#include "base/time.hpp"
#include "sim/plan/command_body.hpp"
#include "sim/plan/lots.hpp"

namespace bv::sim {
namespace {

namespace json = boost::json;
using schema::kind;

constexpr int tries_max = 20;
constexpr int depth_max = 5;  ///< of structs in structs: a type may hold itself
constexpr std::uint32_t elements_max = 3;

/// Short texts that fit common patterns where nothing better is known.
std::vector<std::string> plain_texts(std::uint32_t length) {
  return {"USD", std::string(length, '0'), std::string(length, '1'), std::string(length, 'a'),
          std::string(length, 'A')};
}

bool fits(const schema::field& of, const std::string& text) {
  const auto length = schema::characters(text);
  return length >= of.bounds.min_length.value_or(0) && length <= of.bounds.max_length.value_or(length) &&
         (!of.bounds.matches || of.bounds.matches->matches(text));
}

class body_maker {
 public:
  body_maker(const known_texts& known, const std::function<std::string(std::string_view)>& new_id,
             runtime::random_source& chance)
      : known_(known), new_id_(new_id), chance_(chance) {}

  json::object structure(const schema::struct_type& of, int depth = 0) {
    json::object made;
    const auto& fields = of.fields();
    if (of.is_union()) {
      const auto& one = fields[chance_.below(fields.size())];
      made[one.name] = value(one, depth);
      return made;
    }
    for (const auto& field : fields) {
      if (field.internal || (!field.required && !field.generated && lots::happens(field.optional ? 50 : 10, chance_)))
        continue;
      if (field.generated)
        made[field.name] = text(field, {new_id_(field.name)});
      else if (auto some = value(field, depth); !some.is_null())
        made[field.name] = std::move(some);
    }
    return made;
  }

 private:
  json::value value(const schema::field& of, int depth) {
    if (!of.example.empty() && of.of != kind::text && lots::happens(30, chance_)) return json::parse(of.example);
    if (of.of == kind::list) return list(of, depth);
    return one(of, of.of, depth);
  }

  json::value one(const schema::field& of, kind what, int depth) {
    if (of.instant) return json::string(to_rfc3339(worlds_begin + std::chrono::minutes{chance_.below(120)}));
    if (what == kind::boolean) return chance_.below(2) == 0;
    if (schema::is_integer(what)) return number(of, what);
    if (schema::is_real(what)) return static_cast<double>(chance_.below(100)) / 4;
    if (what == kind::text) return text(of, candidates(of));
    if (what == kind::data) return "AAAA";
    if (what == kind::enumeration)
      return json::string(of.enumeration->values[chance_.below(of.enumeration->values.size())]);
    return depth < depth_max ? json::value(structure(*of.structure, depth + 1)) : json::value();
  }

  /// Elements of a keyed list differ in their key.
  json::value list(const schema::field& of, int depth) {
    const auto least = of.bounds.min_length.value_or(0),
               most = std::max(least, std::min(elements_max, of.bounds.max_length.value_or(elements_max)));
    const auto wanted = least + chance_.below(most - least + 1);
    schema::field element = of;
    element.bounds = {};
    json::array made;
    std::set<std::string> keys;
    for (std::uint64_t i = 0; i < wanted; ++i) {
      auto each = one(element, of.element, depth);
      if (!of.key.empty() && each.is_object() && !keys.insert(json::serialize(each.as_object()[of.key])).second)
        continue;
      made.push_back(std::move(each));
    }
    return made;
  }

  /// Small numbers mostly: who wants a million of everything is refused, and never meets anybody.
  json::value number(const schema::field& of, kind what) {
    constexpr std::int64_t plain_max = 10, large = 1'000'000;
    const auto least = of.bounds.min.value_or(0),
               most = of.bounds.max.value_or(what == kind::int8    ? 127
                                             : what == kind::uint8 ? 255
                                                                   : std::max<std::int64_t>(least, 30'000));
    if (lots::happens(5, chance_)) return least;
    if (lots::happens(5, chance_)) return most;
    const auto up = lots::happens(70, chance_) ? plain_max : large;
    const auto from = std::max<std::int64_t>(least, std::min<std::int64_t>(0, most));
    return from + static_cast<std::int64_t>(chance_.below(static_cast<std::uint64_t>(std::min(most - from, up)) + 1));
  }

  std::vector<std::string> candidates(const schema::field& of) {
    auto all = known_(of.name);
    if (!of.example.empty())
      if (const auto example = json::parse(of.example); example.is_string()) all.emplace_back(example.as_string());
    for (const auto* const number : {"-1", "-2", "-3"}) all.push_back(of.name + number);
    return all;
  }

  json::value text(const schema::field& of, std::vector<std::string> from) {
    const auto unfit = [&](const std::string& one) { return !fits(of, one); };
    std::erase_if(from, unfit);
    if (from.empty()) {
      from = plain_texts(std::max(of.bounds.min_length.value_or(1), 1U));
      std::erase_if(from, unfit);
    }
    return from.empty() ? json::value() : json::value(json::string(from[chance_.below(from.size())]));
  }

  const known_texts& known_;
  const std::function<std::string(std::string_view)>& new_id_;
  runtime::random_source& chance_;
};

/// As it will be checked: what is kept of a state is not there yet.
kept_fields named_in(const std::string& body) {
  kept_fields named;
  for (auto begin = body.find("\"{"); begin != body.npos; begin = body.find("\"{", begin + 2))
    if (const auto end = body.find("}\"", begin); end != body.npos)
      named[body.substr(begin + 2, end - begin - 2)] = not_yet_seen;
  return named;
}

}  // namespace

std::optional<std::string> make_up_body(const schema::aggregate_contract& of, const schema::command_type& command,
                                        const known_texts& known,
                                        const std::function<std::string(std::string_view field)>& new_id,
                                        runtime::random_source& chance) {
  for (int i = 0; i < tries_max; ++i) {
    auto body = json::serialize(body_maker(known, new_id, chance).structure(*command.parameters));
    if (encode_command(of, command, body, named_in(body))) return body;
  }
  return std::nullopt;
}

std::string make_up_json(const schema::struct_type& type, const known_texts& known, runtime::random_source& chance) {
  const std::function<std::string(std::string_view)> new_id = [&chance](std::string_view field) {
    return std::string(field) + "-" + std::to_string(chance.below(1'000'000));
  };
  return json::serialize(body_maker(known, new_id, chance).structure(type));
}

}  // namespace bv::sim
