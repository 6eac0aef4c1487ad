#pragma once

#include <capnp/message.h>
#include <capnp/orphan.h>

#include <algorithm>
#include <string>
#include <vector>

#include "base/schema/generator/refuse.hpp"
#include "base/schema/type_builder.hpp"

namespace bv::generator {

/// Schema nodes in which the union of each optional scalar (type_builder.hpp) is replaced by a plain `$optional`
/// field, so that the rules and the model need no case for it.
class flat_nodes {
 public:
  using node = capnp::schema::Node;

  /// `declared` must include the nodes of groups, and outlive this object. Throws as refuse() does.
  explicit flat_nodes(const std::vector<node::Reader>& declared) {
    for (const auto& one : declared)
      nodes_.push_back(one.isStruct() && !one.getStruct().getIsGroup() ? flatten(one, declared) : one);
  }

  [[nodiscard]] const std::vector<node::Reader>& nodes() const { return nodes_; }

 private:
  node::Reader flatten(node::Reader original, const std::vector<node::Reader>& declared) {
    auto copy = copies_.emplace_back(arena_.getOrphanage().newOrphanCopy(original)).get();
    for (auto member : copy.getStruct().getFields()) {
      const std::string name = member.getName().cStr();
      if (schema::is_optional_scalar_member(member))
        refuse(original, name,
               "an $optional number, Bool or enum needs two field numbers; write " + name +
                   " :union { absent @N :Void; value @M :TYPE $Bv.optional; }");
      if (!member.isGroup()) continue;
      const auto group = std::ranges::find(declared, member.getGroup().getTypeId(), &node::Reader::getId);
      if (group == declared.end() || !schema::is_optional_scalar(*group)) continue;
      const auto value = group->getStruct().getFields()[1];
      member.setAnnotations(value.getAnnotations());
      member.initSlot().setType(value.getSlot().getType());
    }
    return copy.asReader();
  }

  capnp::MallocMessageBuilder arena_;
  std::vector<capnp::Orphan<node>> copies_;
  std::vector<node::Reader> nodes_;
};

}  // namespace bv::generator
