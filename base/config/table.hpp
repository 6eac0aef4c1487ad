#pragma once

#include <functional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/config/form.hpp"
#include "base/config/values.hpp"

namespace bv::config {

/// One key of a table. Its functions are for values whose table it belongs to.
struct key {
  std::string name;
  kind written = kind::text;
  std::string accepts;
  bool live = false;  ///< a running node takes it up; the others wait for its restart
  /// Checks and stores. Never called with another kind of value.
  std::function<result<void>(values& into, const value& said)> store;
  std::function<bool(const values& one, const values& other)> same;
  std::function<void(values& to, const values& from)> copy;
};

/// What is wrong with a table. An error's context may be the key that it is about: whoever reads the file tells its line.
using problems = std::vector<error>;

/// Environment variables as `{name, value}`.
using variable_list = std::vector<std::pair<std::string, std::string>>;

/// A table of a config file, `[NAME]`: its keys are all there are. The reader of the file, the environment, suggestions,
/// reloading and the operators' reference live on it.
struct table {
  std::string name;
  std::vector<key> keys;
  std::function<problems(const values&)> check;  ///< what no key alone can tell
  std::function<problems(const values&)> files;  ///< what would end the start, of the files that it names
  /// Makes the table `[NAME.SUBNAME]`, whose name the operator chooses; null if there are none. Error `config_value`.
  std::function<result<table>(const std::string& subname)> subtable = {};
  /// The subtables, or the free keys, that have been read.
  std::function<std::vector<std::string>(const values&)> subtable_names = {};
  /// Makes a key whose name the operator chooses, for a value of that kind; null if there are none. The name can have
  /// dots, with or without quotes, so such a table has no subtables.
  std::function<key(const std::string& name, kind written)> free_key = {};
  /// Applies variables whose names a standard defines, after the file and before those of `BV_`; null if there are none.
  std::function<void(values&, const variable_list&)> read_standard_variables = {};
};

/// Makes the table of `Options`, whose members have the defaults.
///
///     table_of<settings>("rpc").key("enabled", boolean(), &settings::enabled).key("listen", address(), &settings::listen)
template <class Options>
class table_of {
 public:
  explicit table_of(std::string name) { made_.name = std::move(name); }

  /// `member`: where the value is kept: a member of Options, or a function that returns a reference into one.
  template <class From, class Member>
  table_of key(std::string name, form<From> how, Member member) && {
    config::key one;
    one.name = std::move(name);
    one.written = how.written;
    one.accepts = std::move(how.accepts);
    one.store = [read = std::move(how.read), member](values& into, const value& said) -> result<void> {
      BV_ASSIGN(auto chosen, read(said));
      auto& place = std::invoke(member, into.of<Options>());
      place = static_cast<std::remove_reference_t<decltype(place)>>(std::move(chosen));
      return {};
    };
    one.same = [member](const values& a, const values& b) {
      return std::invoke(member, a.of<Options>()) == std::invoke(member, b.of<Options>());
    };
    one.copy = [member](values& to, const values& from) {
      std::invoke(member, to.of<Options>()) = std::invoke(member, from.of<Options>());
    };
    made_.keys.push_back(std::move(one));
    return std::move(*this);
  }
  /// The key before is one that a running node takes up.
  table_of live() && {
    made_.keys.back().live = true;
    return std::move(*this);
  }
  table_of check(problems (*whole)(const Options&)) && {
    made_.check = [whole](const values& all) { return whole(all.of<Options>()); };
    return std::move(*this);
  }
  table_of files(problems (*named)(const Options&)) && {
    made_.files = [named](const values& all) { return named(all.of<Options>()); };
    return std::move(*this);
  }

  operator table() && { return std::move(made_); }  // NOLINT: it is one

 private:
  table made_;
};

}  // namespace bv::config
