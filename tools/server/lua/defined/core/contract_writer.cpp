#include "tools/server/lua/defined/core/contract_writer.hpp"

#include <algorithm>
#include <array>
#include <boost/json/value.hpp>

#include "base/hash.hpp"
#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/nearest.hpp"
#include "base/schema/shared_contracts.hpp"
#include "tools/server/lua/defined/core/field_options.hpp"
#include "tools/server/lua/defined/core/field_restrictions.hpp"
#include "tools/server/lua/interpreter/convert.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

constexpr std::array<std::pair<std::string_view, std::string_view>, 6> kinds{{{"text", "Text"},
                                                                              {"integer", "Int64"},
                                                                              {"number", "Float64"},
                                                                              {"boolean", "Bool"},
                                                                              {"money", "Money"},
                                                                              {"instant", "Int64"}}};

/// With which version of its definition a field, command or event came.
std::int64_t since_of(const json::value& what) {
  const auto* said = what.is_object() ? what.get_object().if_contains("since") : nullptr;
  return said && said->is_int64() ? said->get_int64() : 1;
}

/// A field may be called as a mark is: what it is, is never a number, true or false.
json::object without(json::object fields, std::initializer_list<std::string_view> marks) {
  for (const auto mark : marks)
    if (const auto* said = fields.if_contains(mark); said && (mark == "since" ? said->is_int64() : said->is_bool()))
      fields.erase(mark);
  return fields;
}

/// Old fields in their old order, then new ones by `since` and name: a table of Lua has no order.
std::vector<std::string> in_order(const json::object& fields, const schema::struct_type* before) {
  std::vector<std::string> names;
  if (before)
    for (const auto& old : before->fields())
      for (const auto& [name, what] : fields)
        if (camel_case(name) == old.name) names.emplace_back(name);
  const auto old_count = static_cast<std::ptrdiff_t>(names.size());
  for (const auto& [name, what] : fields)
    if (std::ranges::find(names, std::string(name)) == names.end()) names.emplace_back(name);
  std::ranges::sort(names.begin() + old_count, names.end(), {},
                    [&](const std::string& name) { return std::pair(since_of(fields.at(name)), name); });
  return names;
}

/// Whether who has never seen `before` would give the same numbers. If not, it tells what to write so that he would.
result<void> keeps_order(const json::object& fields, const schema::struct_type* before, const std::string& where,
                         std::string_view filling = {}) {
  if (!before) return {};
  std::int64_t reached = 1;
  std::string last;
  bool among_new = false;
  for (const auto& name : in_order(fields, before)) {
    const auto* old = before->find(camel_case(name));
    const bool behind_filling =
        old && old->ordinal > 0 && !filling.empty() && before->fields()[old->ordinal - 1].name.starts_with(filling);
    const bool later = old ? name < last || behind_filling : !std::exchange(among_new, true);
    const auto since = since_of(fields.at(name));
    if (since < reached || (later && since == reached))
      return failure(error_kind::conflict, "schema_incompatible",
                     "`" + name + (old ? "` came later than `" + last + "`" : "` is new") + ": add since = " +
                         std::to_string(std::min<std::int64_t>(reached, INT32_MAX) + (later ? 1 : 0)) +
                         " to its table, so that every node gives it the same position",
                     where + "." + name);
    reached = since;
    last = name;
  }
  return {};
}

/// Whatever an earlier version had is there. It is told by its name: the numbers behind it
/// are nobody's business in Lua. `filling`: what members that only filled a union begin with.
result<void> keeps_all(const json::object& fields, const schema::struct_type* before, const std::string& where,
                       std::string_view filling = {}) {
  if (!before) return {};
  std::vector<std::string_view> fresh;
  for (const auto& [name, what] : fields)
    if (!before->find(camel_case(name))) fresh.emplace_back(name);
  for (const auto& old : before->fields()) {
    const auto is_old = [&](const auto& one) { return camel_case(one.key()) == old.name; };
    if ((!filling.empty() && old.name.starts_with(filling)) || std::ranges::any_of(fields, is_old)) continue;
    const auto name = schema::snake_case(old.name);
    const auto near = fresh.size() == 1 ? fresh.front() : schema::nearest_name(name, fresh);
    return failure(error_kind::conflict, "schema_incompatible",
                   "`" + name + "` was removed" +
                       (near.empty() ? "." : "; is `" + std::string(near) + "` its new name?") +
                       " Keep the names from earlier versions, and add new ones alongside them",
                   where + "." + name);
  }
  return {};
}

/// A scalar that can be absent has another layout than one that cannot.
result<void> keeps_presence(const contract_writer::kind_text& now, const schema::field* before,
                            const std::string& where) {
  if (!before || !now.is_scalar || !schema::is_inline(before->of) ||
      before->presence_slot.has_value() == now.has_presence)
    return {};
  return failure(
      error_kind::conflict, "schema_incompatible",
      std::string(now.has_presence ? "`nullable` was added" : "`nullable` was removed") +
          ", which changes how the field is stored. Keep the field as it was, and add a new one with `since`",
      where);
}

/// A field's line in the schema. It takes the next numbers from `ordinal`.
std::string field_line(const std::string& name, const contract_writer::kind_text& kind, int& ordinal) {
  const auto absent = kind.has_presence ? " :union { absent @" + std::to_string(ordinal++) + " :Void; value" : "";
  return "  " + name + absent + " @" + std::to_string(ordinal++) + " :" + kind.type + kind.notes +
         (kind.has_presence ? "; }\n" : ";\n");
}

/// The annotation of an event that an upcaster replaces; empty for any other. `names`: all events, by number.
result<std::string> replacement_note(const std::string& event, const std::vector<std::string>& names,
                                     const std::map<std::string, std::string>& successors) {
  const auto successor = successors.find(camel_case(event));
  if (successor == successors.end()) return std::string();
  const auto found =
      std::ranges::find(names, successor->second, [](const std::string& name) { return camel_case(name); });
  if (found <= std::ranges::find(names, event))
    return bad_declaration("upcast." + event,
                           "`" + *found + "` must be newer than `" + event + "`: give it a higher `since`");
  return " $Bv.replacedBy(\"" + successor->second + "\")";
}

}  // namespace

tl::unexpected<error> bad_declaration(std::string where, std::string why) {
  return failure(error_kind::invalid, "bad_declaration", std::move(why), std::move(where));
}

std::string type_name(std::string_view field) {
  auto name = camel_case(field);
  if (!name.empty() && name[0] >= 'a' && name[0] <= 'z') name[0] = static_cast<char>(name[0] - 'a' + 'A');
  return name;
}

std::string capnp_text(std::string_view text) {
  std::string made;
  schema::append_json_string(made, text);
  return made;
}

bool is_name(std::string_view text) {
  return !text.empty() && text.front() >= 'a' && text.front() <= 'z' &&
         text.find_first_not_of("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_") == text.npos;
}

result<void> only_known(const json::object& of, std::initializer_list<std::string_view> known, std::string_view what,
                        const std::string& where) {
  for (const auto& [key, value] : of) {
    if (std::ranges::find(known, std::string_view(key)) != known.end()) continue;
    std::string told = std::string(what) + " has ";
    for (const auto& one : known)
      told.append(&one == known.begin() ? "" : &one + 1 == known.end() ? " and " : ", ").append(one);
    told += ", not `" + std::string(key) + "`";
    if (const auto near = schema::nearest_name(key, known); !near.empty())
      told += "; did you mean `" + std::string(near) + "`?";
    return bad_declaration(where + (where.empty() ? "" : ".") + std::string(key), std::move(told));
  }
  return {};
}

result<json::object> table_in(const json::object& of, std::string_view name, std::string_view what,
                              const std::string& where) {
  const auto* found = of.if_contains(name);
  if (!found || !found->is_object())
    return bad_declaration(where + (where.empty() ? "" : ".") + std::string(name),
                           std::string(what) + " needs `" + std::string(name) + "`, a table");
  return found->get_object();
}

std::string text_in(const json::object& of, std::string_view name, std::string otherwise) {
  const auto* found = of.if_contains(name);
  return found && found->is_string() ? std::string(found->get_string()) : otherwise;
}

result<schema::contract_set> read_contract_file(const std::string& path, const std::string& text) {
  BV_ASSIGN(auto contracts,
            schema::parse_contracts({{"protocols/schema/bv.capnp", std::string(schema::shared_contracts::vocabulary)},
                                     {"protocols/schema/common.capnp", std::string(schema::shared_contracts::common)},
                                     {path, text}}));
  BV_TRY(check_examples(contracts));
  return contracts;
}

std::string contract_writer::file(const std::string& path, const std::string& notes) const {
  constexpr std::uint64_t marks_file_ids = std::uint64_t{1} << 63;
  const auto id = to_hex(hash128_value{0, hash64(path) | marks_file_ids}).substr(16);
  return "@0x" + id +
         ";\n\nusing Cxx = import \"/capnp/c++.capnp\";\nusing Bv = import \"/protocols/schema/bv.capnp\";\n"
         "using Money = import \"/protocols/schema/common.capnp\".Money;\n\n" +
         notes + done_;
}

result<void> contract_writer::take(const std::string& name, const std::string& where) {
  const auto [other, fresh] = taken_.emplace(name, where);
  if (!fresh)
    return bad_declaration(
        where, "its generated name " + name + " is already used by " + other->second + "; rename one of them");
  return {};
}

result<contract_writer::kind_text> contract_writer::enumeration(const std::string& name, std::string_view values,
                                                                const schema::field* before, const std::string& where) {
  BV_TRY(take(name, where));
  const std::vector<std::string> none;
  const auto& kept = before && before->enumeration ? before->enumeration->values : none;
  std::size_t count = 0;
  std::string text = "enum " + name + " {\n";
  for (int ordinal = 0; !values.empty(); ++ordinal) {
    const auto end = std::min(values.find('|'), values.size());
    auto value = std::string(values.substr(0, end));
    std::erase(value, ' ');
    if (!is_name(value))
      return bad_declaration(
          where, "'" + value + "' is not a valid enum value: use letters, digits and _, as in draft | sent");
    if (count < kept.size() && camel_case(value) == kept[count]) ++count;
    text.append("  ").append(camel_case(value)).append(" @").append(std::to_string(ordinal)).append(";\n");
    values.remove_prefix(std::min(end + 1, values.size()));
  }
  if (count < kept.size()) {
    std::string all;
    for (const auto& one : kept) all += (all.empty() ? "" : " | ") + schema::snake_case(one);
    return failure(error_kind::conflict, "schema_incompatible",
                   "its values were " + all + ": keep them in this order, and append new ones", where);
  }
  done_ += text + "}\n\n";
  return kind_text{name, "", true};
}

result<contract_writer::kind_text> contract_writer::kind(const std::string& name, const json::value& what,
                                                         const schema::field* before, bool stored,
                                                         const std::string& where) {
  if (const auto* word = what.if_string()) {
    const std::string_view text(*word);
    if (text.find('|') != text.npos) return enumeration(name, text, before, where);
    for (const auto& [known, type] : kinds)
      if (text == known)
        return kind_text{std::string(type),
                         text == "instant"           ? " $Bv.instant"
                         : text == "money" && stored ? " $Bv.optional"
                                                     : "",
                         text != "text" && text != "money"};
    return bad_declaration(
        where,
        "'" + std::string(text) +
            "' is not a field type: use text, integer, number, boolean, money, instant, or values as in draft | sent");
  }
  if (const auto* alone = what.if_array(); alone && alone->size() == 1)
    return kind(name, alone->front(), before, stored, where);
  const auto* of = what.if_object();
  if (!of) return bad_declaration(where, "a field must be a type, such as \"text\", or a table");
  const bool annotated = of->contains("1") || of->contains("list");
  if (!annotated) {
    BV_TRY(structure(name, *of, before ? before->structure : nullptr, stored, where));
    return kind_text{name, ""};
  }
  kind_text made;
  if (const auto* element = of->if_contains("list")) {
    if (const auto* options = element->if_object(); options && options->contains("1"))
      BV_TRY(check_element_options(*options, where));
    BV_ASSIGN(made, kind(name, *element, before, false, where));
    if (made.type.starts_with("List("))
      return bad_declaration(where, "a list can't hold lists: write {list = {items = {list = …}}}");
    made = {"List(" + made.type + ")", ""};
  } else {
    BV_ASSIGN(made, kind(name, of->at("1"), before, stored, where));
  }
  return with_field_options(std::move(made), *of, where);
}

result<void> contract_writer::structure(const std::string& name, const json::object& declared,
                                        const schema::struct_type* before, bool stored, const std::string& where,
                                        const additions& besides) {
  BV_TRY(take(name, where));
  const auto fields = without(declared, {"since"});
  BV_TRY(keeps_all(fields, before, where));
  if (how_ == numbering::by_text) BV_TRY(keeps_order(fields, before, where));
  std::string text = "struct " + name + besides.notes + " {\n";
  int ordinal = 0;
  // They came with the first version: what comes later takes no number of theirs, which clients of gRPC have.
  auto added = besides.fields;
  const auto add_own = [&] {
    for (const auto& [field, type] : std::exchange(added, {}))
      text.append("  ").append(field).append(" @").append(std::to_string(ordinal++)).append(" :" + type + ";\n");
  };
  for (const auto& field : in_order(fields, before)) {
    if (since_of(fields.at(field)) > 1) add_own();
    const auto place = where + "." + field;
    if (!is_name(field))
      return bad_declaration(place, "a name must consist of letters, digits and _, and begin with a lowercase letter");
    const auto camel = camel_case(field);
    const auto* const old = before ? before->find(camel) : nullptr;
    BV_ASSIGN(auto of, kind(name + type_name(field), fields.at(field), old, stored, place));
    BV_TRY(keeps_presence(of, old, place));
    BV_ASSIGN(const auto restrictions, restriction_notes(fields, field, events_, place));
    of.notes += restrictions;
    text += field_line(camel, of, ordinal);
  }
  add_own();
  done_ += text + "}\n\n";
  return {};
}

result<void> contract_writer::choice(const std::string& name, const json::object& members,
                                     const schema::struct_type* before, bool stored, const std::string& where,
                                     const choice_notes& notes) {
  BV_TRY(take(name, where));
  const auto filling = "unused" + name;
  BV_TRY(keeps_all(members, before, where, filling));
  if (how_ == numbering::by_text) BV_TRY(keeps_order(members, before, where, filling));
  std::string text = "struct " + name + notes.of_union + " {\n  union {\n";
  std::size_t ordinal = 0;
  const auto fill = [&] {
    const auto unused = filling + std::to_string(ordinal);
    done_.append("struct ").append(type_name(unused)).append(" {}\n\n");
    text.append("    ")
        .append(unused)
        .append(" @")
        .append(std::to_string(ordinal++))
        .append(" :")
        .append(type_name(unused))
        .append(name == "Command" ? " $Bv.internal;\n" : ";\n");
  };
  const auto was_filled = [&] {
    return before && ordinal < before->fields().size() && before->fields()[ordinal].name.starts_with(filling);
  };
  const auto names = in_order(members, before);
  for (const auto& member : names) {
    while (was_filled()) fill();
    const auto place = where + "." + member;
    if (!is_name(member))
      return bad_declaration(place, "a name must consist of letters, digits and _, and begin with a lowercase letter");
    const auto* fields = members.at(member).if_object();
    if (!fields) return bad_declaration(place, "declare its fields, as in {percent = \"integer\"}, or {}");
    const auto* old = before ? before->find(camel_case(member)) : nullptr;
    while (!old && since_of(*fields) > 1 && ordinal < 2) fill();  // as the first version did
    const bool command = name == "Command";
    const auto says = [&](const char* mark) { return fields->contains(mark) && fields->at(mark) == json::value(true); };
    BV_TRY(structure(type_name(member),
                     command ? without(*fields, {"timer", "internal"}) : without(*fields, {"deletes"}),
                     old ? old->structure : nullptr, stored, place));
    BV_ASSIGN(const auto replaced, replacement_note(member, names, notes.successors));
    const auto access = notes.of_members.find(camel_case(member));
    text.append("    ")
        .append(camel_case(member))
        .append(" @")
        .append(std::to_string(ordinal++))
        .append(" :")
        .append(type_name(member))
        .append(replaced)
        .append(access == notes.of_members.end() ? "" : access->second)
        .append(says("deletes")    ? " $Bv.deletes;\n"
                : says("timer")    ? " $Bv.internal $Bv.timer;\n"
                : says("internal") ? " $Bv.internal;\n"
                                   : ";\n");
  }
  // A union has two members at least.
  while (ordinal < 2 || was_filled()) fill();
  done_ += text + "  }\n}\n\n";
  return {};
}

}  // namespace bv::repl
