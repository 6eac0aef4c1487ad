#pragma once

#include <boost/json/value.hpp>
#include <functional>
#include <set>
#include <string>
#include <vector>

#include "sim/explore/space/chooser.hpp"
#include "sim/explore/workload/value_pool.hpp"
#include "sim/plan/source_hints.hpp"

namespace bv::sim::explorer {

/// Makes JSON for commands, saga inputs and signals. Most values are ones that the run has seen, or are close to them.
/// The others are small, at a limit, repeated in a list, or omitted.
class body_generator {
 public:
  struct sources {
    const value_pool& seen;    ///< in the whole run
    const value_pool& target;  ///< in the state of the entity that gets the body
    const source_hints& hints;
    /// The ID of an entity, if the field refers to a type or is named after one; otherwise empty.
    std::function<std::string(const schema::field&)> id_for;
    /// The values in the states of the entities with that ID.
    std::function<std::vector<const value_pool*>(const std::string& id)> values_of_id;
    std::string user;
    timestamp now;
    /// Every new text is the same word, so that fields agree whose names do not show that they should.
    bool one_word = false;
    std::uint64_t style_seed =
        0;  ///< selects the numeric fields that are mostly small, and those that are mostly large
  };

  /// The arguments must outlive it.
  body_generator(const sources& from, space::chooser& random) : from_(from), random_(random), related_{&from.target} {}

  /// It is not validated.
  boost::json::object message(const schema::struct_type& type, int depth = 0);
  /// `earlier` with one value changed at any depth, or with an element of a list added or removed.
  boost::json::object vary(boost::json::object earlier, const schema::struct_type& type, int depth = 0);
  /// A signal has no contract, so this has some of the fields that its saga may read, with values of any type.
  std::string payload(const std::set<std::string>& fields);

 private:
  boost::json::value element(const schema::field& field, schema::kind kind, int depth);
  boost::json::array list(const schema::field& field, int depth);
  boost::json::object money(const schema::field& field);
  std::string text(const schema::field& field);
  std::string candidate_text(const schema::field& field);
  std::string new_text(const schema::field& field);
  std::int64_t number(const schema::field& field, schema::kind kind, std::int64_t unit = 1);
  std::int64_t candidate_number(const schema::field& field, std::int64_t min, std::int64_t max, std::int64_t unit);
  timestamp instant(const schema::field& field);

  /// If the value is the ID of an entity, later fields may take that entity's values.
  void note_reference(const boost::json::value& value);
  /// The values of the target, or of an entity that the body refers to.
  const value_pool& related();

  const sources& from_;
  space::chooser& random_;
  std::vector<const value_pool*> related_;
  bool is_varying_ = false;
};

/// The word of `sources::one_word`, and the first ID of every type in such a run. A finding's signature ignores it, as it
/// does any word with a digit.
inline constexpr char common_word[] = "a1";

/// An element of a list that is not empty, and more often a late one.
template <class Value>
const Value& recent_element(const std::vector<Value>& values, space::chooser& random) {
  const auto first = random.source().below(values.size());
  return values[std::max(first, random.source().below(values.size()))];
}

}  // namespace bv::sim::explorer
