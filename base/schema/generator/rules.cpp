#include "base/schema/generator/rules.hpp"

#include <re2/re2.h>
#include <optional>

#include <boost/json/parse.hpp>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "base/entity_key.hpp"
#include "base/schema/bv.capnp.h"
#include "base/schema/generator/refuse.hpp"
#include "base/schema/generator/route_rules.hpp"
#include "base/schema/vocabulary.hpp"

namespace bv::generator {
namespace {

namespace cs = capnp::schema;
namespace words = bv::schema::vocabulary;
using annotations = capnp::List<cs::Annotation>::Reader;

bool has(annotations all, std::uint64_t id) {
  for (auto one : all)
    if (one.getId() == id) return true;
  return false;
}

bool is_integer(cs::Type::Reader type) { return type.which() >= cs::Type::INT8 && type.which() <= cs::Type::UINT64; }

bool holds_data(cs::Type::Reader type) { return (type.isList() ? type.getList().getElementType() : type).isData(); }

class rules {
 public:
  explicit rules(const std::vector<cs::Node::Reader>& nodes) {
    for (const auto& node : nodes) nodes_.emplace(node.getId(), node);
  }

  void check(std::uint64_t file_id) const {
    const auto file = nodes_.at(file_id);
    const bool aggregate = has(file.getAnnotations(), words::aggregate);
    if (aggregate) check_aggregate(file);
    for (auto nested : file.getNestedNodes()) {
      const auto node = nodes_.at(nested.getId());
      if (!node.isStruct()) continue;
      const std::string_view name = nested.getName().cStr();
      for (auto member : node.getStruct().getFields())
        if (member.isSlot()) check_field(node, member);
      if (!aggregate || name != "Command") check_no_sender(node);
      check_owners(node, aggregate && name == "State");
      check_personal(node);
      check_redaction(file, node);
      if (has(node.getAnnotations(), words::exportable) && !(aggregate && name == "State"))
        refuse(node, "", "$exportable applies only to an aggregate's State");
      check_event_notes(node, aggregate && name == "Event");
      check_membership(file, node, aggregate && name == "State");
      if (has(node.getAnnotations(), words::grants) && !(aggregate && name == "State"))
        refuse(node, "", "$grants applies only to an aggregate's State");
      if (has(node.getAnnotations(), words::about) && !(aggregate && name == "State"))
        refuse(node, "", "$about applies only to an aggregate's State");
      check_access(node, "", node.getAnnotations());
      if (has(node.getAnnotations(), words::rejects) && !has(node.getAnnotations(), words::answers))
        refuse(node, "", "$rejects applies only to a command or a query");
      if (has(node.getAnnotations(), words::answers)) check_query(file, node);
      if (has(node.getAnnotations(), words::answers_file))
        check_file(node);
      else if (has(node.getAnnotations(), words::media_types))
        refuse(node, "", "$mediaTypes requires $file");
      if (aggregate && name == "State") check_routes(node, "", node.getAnnotations(), nullptr);
      if (aggregate && name == "Command") check_commands(node);
    }
  }

 private:
  static void check_aggregate(const cs::Node::Reader& file) {
    for (auto one : file.getAnnotations()) {
      if (one.getId() != words::aggregate) continue;
      const auto about = one.getValue().getStruct().getAs<bv::wire::Aggregate>();
      for (const std::string_view text :
           {std::string_view(about.getName().cStr()), std::string_view(about.getDomain().cStr())})
        if (text.empty() || text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != text.npos)
          refuse(file, "", "an aggregate's name and domain must consist of [a-z0-9_]");
      if (about.getSnapshotEvery() == 0) refuse(file, "", "snapshotEvery must be at least 1");
    }
  }

  void check_placed(const cs::Node::Reader& node, const cs::Field::Reader& member) const {
    const auto notes = member.getAnnotations();
    const std::string_view name = member.getName().cStr();
    if (!has(notes, words::generated)) refuse(node, name, "$placed requires $generated");
    const auto pattern = annotation(notes, words::pattern);
    const auto size_max = annotation(notes, words::max_length);
    if ((pattern && std::string_view(pattern->getText().cStr()).find(placement_marker) == std::string_view::npos) ||
        (size_max && size_max->getUint32() < 40))
      refuse(node, name, "$placed requires a field that accepts 40 characters of the form NAME!at=KEY");
  }

  void check_field(const cs::Node::Reader& node, const cs::Field::Reader& member) const {
    const auto notes = member.getAnnotations();
    const auto type = member.getSlot().getType();
    const std::string_view name = member.getName().cStr();
    if ((has(notes, words::min) || has(notes, words::max)) && !is_integer(type))
      refuse(node, name, "$min and $max apply only to integers");
    const bool has_min_length = has(notes, words::min_length) && !has(notes, words::instant);  // requires the instant
    if ((has_min_length || has(notes, words::max_length)) && !type.isText() && !type.isData() && !type.isList())
      refuse(node, name, "$minLength and $maxLength apply only to a Text, a Data or a List");
    if (has(notes, words::pattern) && !type.isText()) refuse(node, name, "$pattern applies only to a Text");
    if (has(notes, words::generated) && !type.isText()) refuse(node, name, "$generated applies only to a Text");
    if (has(notes, words::drawn) && !has(notes, words::generated)) refuse(node, name, "$drawn requires $generated");
    if (has(notes, words::placed)) check_placed(node, member);
    if (has(notes, words::entity_id) && (!type.isText() || has(notes, words::pattern)))
      refuse(node, name, "$entityId applies only to a Text without a $pattern");
    if (has(notes, words::if_absent) && !has(notes, words::optional))
      refuse(node, name, "$ifAbsent requires $optional");
    if (has(notes, words::refers) && !type.isText()) refuse(node, name, "$refers applies only to a Text");
    if (has(notes, words::tombstone) && !type.isBool()) refuse(node, name, "$tombstone applies only to a Bool");
    if (has(notes, words::withheld) && !type.isBool() && !has(notes, words::instant))
      refuse(node, name, "$withheld applies only to a Bool or an $instant");
    if (has(notes, words::sealed_copy_of) && (!type.isText() || !has(notes, words::internal)))
      refuse(node, name, "$sealedCopyOf applies only to an $internal Text");
    for (auto one : notes) {
      if (one.getId() == words::sealed_copy_of && !is_personal_at(node, one.getValue().getText().cStr()))
        refuse(node, name, "$sealedCopyOf must be the path of a $personal field of the same struct");
      if (one.getId() == words::withheld && one.getValue().getText().size() == 0)
        refuse(node, name, "$withheld must name a scope");
      if (one.getId() == words::key) check_key(node, member, one.getValue().getText().cStr());
      if (one.getId() == words::pattern) {
        const re2::RE2 compiled(one.getValue().getText().cStr(), re2::RE2::Quiet);
        if (!compiled.ok()) refuse(node, name, "$pattern is not a valid regular expression: " + compiled.error());
      }
      if (one.getId() == words::example) {
        boost::json::error_code wrong;
        boost::json::parse(one.getValue().getText().cStr(), wrong);
        if (wrong) refuse(node, name, "$example is not a JSON value; a string needs quotes: \"\\\"MUG-1\\\"\"");
      }
    }
  }

  bool is_personal_at(const cs::Node::Reader& node, std::string_view path) const {
    const auto dot = path.find('.');
    for (auto member : node.getStruct().getFields()) {
      if (std::string_view(member.getName().cStr()) != path.substr(0, dot) || !member.isSlot()) continue;
      if (dot == path.npos) return has(member.getAnnotations(), words::personal);
      const auto type = member.getSlot().getType();
      return type.isStruct() && is_personal_at(nodes_.at(type.getStruct().getTypeId()), path.substr(dot + 1));
    }
    return false;
  }

  static void check_no_sender(const cs::Node::Reader& node) {
    for (auto member : node.getStruct().getFields())
      for (const auto& [note, name] : {std::pair(words::sender, "$sender"), std::pair(words::timer, "$timer"),
                                       std::pair(words::rejects, "$rejects"), std::pair(words::scope, "$scope"),
                                       std::pair(words::method, "$method"), std::pair(words::signal, "$signal")})
        if (has(member.getAnnotations(), note))
          refuse(node, member.getName().cStr(), std::string(name) + " applies only to the commands of an aggregate");
  }

  static void check_owners(const cs::Node::Reader& node, bool is_state) {
    for (auto member : node.getStruct().getFields())
      if ((has(member.getAnnotations(), words::owner) || has(member.getAnnotations(), words::owner_of)) &&
          !(is_state && member.isSlot() && member.getSlot().getType().isText()))
        refuse(node, member.getName().cStr(), "$owner and $ownerOf apply only to a Text of an aggregate's State");
  }

  static void check_personal(const cs::Node::Reader& node) {
    for (auto member : node.getStruct().getFields()) {
      const auto notes = member.getAnnotations();
      const bool is_text = member.isSlot() && member.getSlot().getType().isText();
      if (has(notes, words::personal) && (!is_text || has(notes, words::owner)))
        refuse(node, member.getName().cStr(), "$personal applies only to a Text that is not the $owner");
      if (has(notes, words::secret) && !is_text && !(member.isSlot() && holds_data(member.getSlot().getType())))
        refuse(node, member.getName().cStr(), "$secret applies only to a Text, a Data or a List(Data)");
    }
  }

  static bool has_plain_text(const cs::Node::Reader& node, capnp::Text::Reader name) {
    for (auto member : node.getStruct().getFields())
      if (member.getName() == name)
        return member.isSlot() && member.getSlot().getType().isText() && !has(member.getAnnotations(), words::personal);
    return false;
  }

  std::optional<cs::Field::Reader> event_named(const cs::Node::Reader& file, capnp::Text::Reader name) const {
    if (!has(file.getAnnotations(), words::aggregate)) return std::nullopt;
    for (auto nested : file.getNestedNodes()) {
      const auto node = nodes_.at(nested.getId());
      if (nested.getName() != "Event" || !node.isStruct()) continue;
      for (auto member : node.getStruct().getFields())
        if (member.getName() == name && member.isSlot() && member.getSlot().getType().isStruct()) return member;
    }
    return std::nullopt;
  }

  static bool is_retracted_by(annotations notes, capnp::Text::Reader event) {
    for (auto note : notes)
      if (note.getId() == words::retracted_by &&
          note.getValue().getStruct().getAs<bv::wire::Retraction>().getEvent() == event)
        return true;
    return false;
  }

  void check_retraction(const cs::Node::Reader& file, const cs::Node::Reader& node, const cs::Field::Reader& field,
                        bv::wire::Retraction::Reader rule) const {
    const std::string_view member = field.getName().cStr();
    const auto retracting = event_named(file, rule.getEvent());
    if (!retracting) refuse(node, member, "$retractedBy must name a member of the Event in the same file");
    for (auto note : retracting->getAnnotations())
      if (note.getId() == words::replaced_by && !is_retracted_by(field.getAnnotations(), note.getValue().getText()))
        refuse(node, member, "$retractedBy names an event with $replacedBy, so another must name its replacement");
    const auto event = nodes_.at(retracting->getSlot().getType().getStruct().getTypeId());
    const auto event_key = rule.getEventKey().size() > 0 ? rule.getEventKey() : rule.getKey();
    if (event_key.size() > 0 && !(has_plain_text(node, rule.getKey()) && has_plain_text(event, event_key)))
      refuse(node, member, "the key of $retractedBy must be a Text of this struct and of the event, and not $personal");
    if (rule.getOrder().size() > 0 &&
        !(has_plain_text(node, rule.getOrder()) && has_plain_text(event, rule.getOrder())))
      refuse(node, member,
             "the order of $retractedBy must be a Text of this struct and of the event, and not $personal");
  }

  void check_redaction(const cs::Node::Reader& file, const cs::Node::Reader& node) const {
    for (auto member : node.getStruct().getFields())
      for (auto note : member.getAnnotations()) {
        if (note.getId() != words::retracted_by && note.getId() != words::derived_from) continue;
        const std::string_view name = member.getName().cStr();
        if (node.getStruct().getDiscriminantCount() > 0)
          refuse(node, name, "$retractedBy and $derivedFrom do not apply to the members of a union");
        if (note.getId() == words::retracted_by)
          check_retraction(file, node, member, note.getValue().getStruct().getAs<bv::wire::Retraction>());
        else if (!has_plain_text(node, note.getValue().getText()))
          refuse(node, name, "$derivedFrom must name a Text of the same struct that is not $personal");
      }
  }

  /// A successor comes later in the union, so that every chain of replacements ends.
  static void check_event_notes(const cs::Node::Reader& node, bool is_event) {
    const auto members = node.getStruct().getFields();
    for (unsigned i = 0; i < members.size(); ++i)
      for (auto note : members[i].getAnnotations()) {
        const std::string_view name = members[i].getName().cStr();
        const auto id = note.getId();
        const bool merges = has(members[i].getAnnotations(), words::mergeable);
        if (merges && (id == words::deletes || id == words::internal || id == words::signal))
          refuse(node, name, "$mergeable cannot be combined with $deletes, $internal or $signal");
        if (id == words::notifies && !(merges && is_event)) refuse(node, name, "$notifies needs a $mergeable event");
        if (id != words::replaced_by && id != words::deletes) continue;
        if (!is_event) refuse(node, name, "$replacedBy and $deletes apply only to the members of an aggregate's Event");
        if (note.getId() == words::deletes) continue;
        auto later = i + 1;
        while (later < members.size() && members[later].getName() != note.getValue().getText()) ++later;
        if (later == members.size()) refuse(node, name, "$replacedBy must name a later member of Event");
        if (has(members[i].getAnnotations(), words::deletes) != has(members[later].getAnnotations(), words::deletes))
          refuse(node, name, "an event and its replacement must both have $deletes, or neither");
      }
  }

  void check_membership(const cs::Node::Reader& file, const cs::Node::Reader& node, bool is_state) const {
    if (has(node.getAnnotations(), words::for_members) && !is_state)
      refuse(node, "", "$forMembers applies only to an aggregate's State, or to a $refers field of a query");
    for (auto member : node.getStruct().getFields()) {
      const auto notes = member.getAnnotations();
      const std::string_view name = member.getName().cStr();
      if (has(notes, words::for_members) &&
          (!has(node.getAnnotations(), words::answers) || !has(notes, words::refers) || has(notes, words::optional)))
        refuse(node, name, "$forMembers applies only to a $refers field of a query that is not $optional");
      const bool joins = has(notes, words::joins), leaves = has(notes, words::leaves);
      const bool for_anyone = has(notes, words::for_anyone);
      if (!joins && !leaves && !for_anyone) continue;
      if (joins && leaves) refuse(node, name, "a field must not have both $joins and $leaves");
      if ((joins || leaves) &&
          (!member.isSlot() || !member.getSlot().getType().isText() || has(notes, words::personal)))
        refuse(node, name, "$joins and $leaves apply only to a Text that is not $personal");
      if (for_anyone && (!member.isSlot() || !member.getSlot().getType().isBool()))
        refuse(node, name, "$forAnyone applies only to a Bool");
      if (!is_event_for_members(file, node))
        refuse(node, name,
               "$joins, $leaves and $forAnyone apply only to the top-level fields of an event whose State has "
               "$forMembers");
    }
  }

  bool is_event_for_members(const cs::Node::Reader& file, const cs::Node::Reader& payload) const {
    bool for_members = false, is_event = false;
    for (auto nested : file.getNestedNodes()) {
      const auto node = nodes_.at(nested.getId());
      const std::string_view name = nested.getName().cStr();
      for_members |= name == "State" && has(node.getAnnotations(), words::for_members);
      if (name != "Event" || !node.isStruct()) continue;
      for (auto member : node.getStruct().getFields())
        is_event |= member.isSlot() && member.getSlot().getType().isStruct() &&
                    member.getSlot().getType().getStruct().getTypeId() == payload.getId();
    }
    return for_members && is_event;
  }

  static void check_signal(const cs::Node::Reader& node, std::string_view member, annotations notes) {
    constexpr std::uint32_t signal_seconds_max = 3600;
    for (auto note : notes) {
      if (note.getId() != words::signal) continue;
      if (const auto seconds = note.getValue().getUint32(); seconds == 0 || seconds > signal_seconds_max)
        refuse(node, member, "a $signal must last 1 to " + std::to_string(signal_seconds_max) + " seconds");
      if (has(notes, words::internal) || has(notes, words::sender))
        refuse(node, member, "a $signal must not be $internal or have a $sender");
    }
  }

  /// Scopes, names of methods, and rejections.
  static void check_access(const cs::Node::Reader& node, std::string_view member, annotations notes) {
    std::set<std::string> codes;
    for (auto one : notes) {
      if (one.getId() == words::scope) {
        const std::string_view scope = one.getValue().getText().cStr();
        if (scope.empty() || scope.find_first_of(" *") != scope.npos || scope.ends_with(words::for_anybodys))
          refuse(node, member, "a $scope must be one word without *, and must not end with :any");
      }
      if (one.getId() == words::method && !re2::RE2::FullMatch(one.getValue().getText().cStr(), "[A-Z][A-Za-z0-9]*"))
        refuse(node, member, "a $method must be a capital letter followed by letters and digits");
      if (one.getId() != words::rejects) continue;
      for (auto said : one.getValue().getList().getAs<capnp::List<bv::wire::Rejection>>()) {
        const std::string code = said.getCode().cStr();
        if (code.empty() || code.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != code.npos)
          refuse(node, member, "a rejection code must consist of [a-z0-9_], but '" + code + "' does not");
        if (said.getWhy().size() == 0) refuse(node, member, "its rejection " + code + " needs a description in `why`");
        if (!codes.insert(code).second) refuse(node, member, "it has the rejection " + code + " twice");
      }
    }
  }

  void check_key(const cs::Node::Reader& node, const cs::Field::Reader& member, std::string_view key) const {
    const std::string_view name = member.getName().cStr();
    const auto type = member.getSlot().getType();
    if (!type.isList() || !type.getList().getElementType().isStruct())
      refuse(node, name, "$key applies only to a List of structs");
    const auto element = nodes_.at(type.getList().getElementType().getStruct().getTypeId());
    for (auto field : element.getStruct().getFields())
      if (std::string_view(field.getName().cStr()) == key && field.isSlot() && field.getSlot().getType().isText() &&
          !has(field.getAnnotations(), words::optional))
        return;
    refuse(node, name, "its $key '" + std::string(key) + "' must be a required Text field of the elements");
  }

  void check_query(const cs::Node::Reader& file, const cs::Node::Reader& node) const {
    for (auto one : node.getAnnotations()) {
      if (one.getId() != words::answers) continue;
      bool found = false;
      for (auto nested : file.getNestedNodes())
        found |= nodes_.at(nested.getId()).isStruct() &&
                 std::string_view(nested.getName().cStr()) == one.getValue().getText().cStr();
      if (!found)
        refuse(
            node, "",
            std::string("$answers names '") + one.getValue().getText().cStr() + "', which the file does not declare");
    }
    if (!has(node.getAnnotations(), words::route)) refuse(node, "", "a struct with $answers needs a $route");
    check_routes(node, "", node.getAnnotations(), &node);
  }

  static void check_file(const cs::Node::Reader& node) {
    bool media_type = false, content = false;
    for (auto member : node.getStruct().getFields()) {
      const std::string_view name = member.getName().cStr();
      media_type |= name == "mediaType" && member.isSlot() && member.getSlot().getType().isText();
      content |= name == "content" && member.isSlot() && member.getSlot().getType().isData();
    }
    if (!media_type || !content) refuse(node, "", "a $file struct needs a Text mediaType and a Data content");
  }

  void check_commands(const cs::Node::Reader& union_node) const {
    for (auto member : union_node.getStruct().getFields()) {
      if (!member.isSlot() || !member.getSlot().getType().isStruct()) continue;  // refused elsewhere
      const auto parameters = nodes_.at(member.getSlot().getType().getStruct().getTypeId());
      const std::string_view name = member.getName().cStr();
      if (has(member.getAnnotations(), words::internal) && has(member.getAnnotations(), words::route))
        refuse(union_node, name, "an $internal command must not have a $route");
      if (has(member.getAnnotations(), words::internal) && has(member.getAnnotations(), words::sender))
        refuse(union_node, name, "an $internal command is sent by sagas and timers: it needs no $sender");
      if (has(member.getAnnotations(), words::timer) && !has(member.getAnnotations(), words::internal))
        refuse(union_node, name, "$timer requires $internal");
      check_signal(union_node, name, member.getAnnotations());
      check_access(union_node, name, member.getAnnotations());
      check_routes(union_node, name, member.getAnnotations(), &parameters);
    }
  }

  std::map<std::uint64_t, cs::Node::Reader> nodes_;
};

}  // namespace

void check_rules(cs::CodeGeneratorRequest::RequestedFile::Reader requested,
                 const std::vector<cs::Node::Reader>& nodes) {
  rules(nodes).check(requested.getId());
}

}  // namespace bv::generator
