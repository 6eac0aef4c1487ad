#include "tools/server/remote/contract_file.hpp"

#include <capnp/message.h>
#include <capnp/schema-parser.h>

#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <optional>
#include <stdexcept>
#include <utility>
#include <vector>

#include "base/schema/contract_builder.hpp"
#include "base/schema/generator/flat_nodes.hpp"
#include "base/schema/generator/model.hpp"
#include "base/schema/generator/rules.hpp"
#include "base/schema/shared_contracts.hpp"
#include "base/schema/vocabulary.hpp"

namespace bv::remote {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t files_max = 256;
constexpr std::uintmax_t file_size_bytes_max = 4u << 20;

/// What Cap'n Proto ships as capnp/c++.capnp, and which need not be installed.
constexpr std::string_view cxx_annotations = R"(@0xbdf87d7bb8304e81;
$namespace("capnp::annotations");
annotation namespace(file): Text;
annotation name(field, enumerant, struct, enum, interface, method, param, group, union): Text;
)";
/// Behind the last line, so that all others keep their numbers.
constexpr std::string_view any_namespace = "\n$import \"/capnp/c++.capnp\".namespace(\"bv::remote::wire\");\n";

struct source_text {
  std::string shown;  ///< in the schemas: the same wherever the folder lies
  std::string text;
  bool users = false;
};

/// The files of one contract, and the schemas that point into them.
struct file_tree {
  std::map<std::string, source_text> files;  ///< by path
  std::optional<error> first_fault;
  capnp::SchemaParser parser;
};

/// Whether it is there now.
bool load_file(file_tree& tree, const std::string& path) {
  if (tree.files.contains(path)) return true;
  std::error_code wrong;
  if (tree.files.size() >= files_max || fs::file_size(path, wrong) > file_size_bytes_max || wrong) return false;
  std::ifstream file(path, std::ios::binary);
  std::string text{std::istreambuf_iterator<char>(file), {}};
  if (!file) return false;
  if (text.find(".namespace(") == text.npos) text += any_namespace;
  tree.files.emplace(path, source_text{fs::path(path).filename().string(), std::move(text), true});
  return true;
}

class tree_file final : public capnp::SchemaFile {
 public:
  tree_file(file_tree& tree, std::string path) : tree_(tree), path_(std::move(path)) {}

  kj::StringPtr getDisplayName() const override { return tree_.files.at(path_).shown.c_str(); }
  kj::Array<const char> readContent() const override {
    const auto& text = tree_.files.at(path_).text;
    return kj::heapArray(text.data(), text.size());
  }
  kj::Maybe<kj::Own<SchemaFile>> import(kj::StringPtr named) const override {
    const bool known = named.startsWith("/");
    const auto path = (fs::path(path_).parent_path() / named.cStr()).lexically_normal().string();
    if (known ? !tree_.files.contains(path) : !load_file(tree_, path)) return nullptr;
    return kj::Own<SchemaFile>(kj::heap<tree_file>(tree_, path));
  }
  bool operator==(const SchemaFile& other) const override {
    return path_ == static_cast<const tree_file&>(other).path_;
  }
  bool operator!=(const SchemaFile& other) const override { return !operator==(other); }
  std::size_t hashCode() const override { return std::hash<std::string>{}(path_); }
  void reportError(SourcePos start, SourcePos, kj::StringPtr message) const override {
    if (tree_.first_fault) return;
    tree_.first_fault = {error_kind::invalid, "schema_invalid", message.cStr(),
                         path_ + ":" + std::to_string(start.line + 1)};
  }

 private:
  file_tree& tree_;
  const std::string path_;
};

void add_nodes(capnp::ParsedSchema of, std::vector<capnp::schema::Node::Reader>& to) {
  to.push_back(of.getProto());
  for (auto nested : of.getAllNested()) add_nodes(nested, to);
  if (!of.getProto().isStruct()) return;
  for (auto member : of.asStruct().getFields())
    if (member.getProto().isGroup()) to.push_back(member.getType().asStruct().getProto());
}

/// Throws as the generator does.
generator::file checked(capnp::ParsedSchema file, const std::vector<capnp::schema::Node::Reader>& nodes) {
  capnp::MallocMessageBuilder message;
  auto requested = message.initRoot<capnp::schema::CodeGeneratorRequest::RequestedFile>();
  requested.setId(file.getProto().getId());
  requested.setFilename(file.getProto().getDisplayName());
  const generator::flat_nodes flat(nodes);
  generator::check_rules(requested, flat.nodes());
  return generator::read_file(requested, flat.nodes());
}

capnp::StructSchema root_of(capnp::ParsedSchema file, const std::string& name, bool is_union) {
  KJ_IF_MAYBE (found, file.findNested(name.c_str())) {
    const auto node = found->getProto();
    if (node.isStruct() && (node.getStruct().getDiscriminantCount() > 0) == is_union) return found->asStruct();
  }
  throw std::runtime_error("an aggregate needs a struct " + name + (is_union ? ", which is one union" : " of fields"));
}

struct parsed_file {
  std::shared_ptr<file_tree> tree;
  capnp::ParsedSchema main;
  generator::file about;
};

result<parsed_file> parse_checked(const std::shared_ptr<file_tree>& tree, const std::string& path) {
  const auto parse = [&](const std::string& one) { return tree->parser.parseFile(kj::heap<tree_file>(*tree, one)); };
  const auto main = parse(path);
  std::map<std::string, capnp::ParsedSchema> parsed;
  std::vector<capnp::schema::Node::Reader> nodes;
  // A file that is parsed may bring others.
  while (parsed.size() < tree->files.size() && !tree->first_fault)
    for (const auto& [one, source] : tree->files)
      if (!parsed.contains(one)) add_nodes(parsed[one] = parse(one), nodes);
  if (tree->first_fault) return failure(*tree->first_fault);

  for (const auto& [one, file] : parsed)
    if (one != path && tree->files.at(one).users) checked(file, nodes);
  return parsed_file{tree, main, checked(main, nodes)};
}

std::shared_ptr<const schema::aggregate_contract> build_aggregate(const parsed_file& file) {
  const auto& [tree, main, about] = file;
  if (!about.is_aggregate) throw std::runtime_error("it lacks $Bv.aggregate(name = \"…\", domain = \"…\");");
  const auto state = root_of(main, "State", false);
  const auto command = root_of(main, "Command", true);
  const auto event = root_of(main, "Event", true);
  return std::make_shared<const schema::aggregate_contract>(schema::build_aggregate_contract(
      {about.name, about.domain, about.snapshot_every, about.retain_days}, state, command, event, tree));
}

schema::contract_set build_types(const parsed_file& file) {
  schema::contract_set all;
  for (auto nested : file.main.getAllNested()) {
    if (!nested.getProto().isStruct()) continue;
    const std::string name = nested.getShortDisplayName().cStr();
    if (file.about.is_aggregate && (name == "State" || name == "Command" || name == "Event")) continue;
    for (auto note : nested.getProto().getAnnotations())
      if (note.getId() == schema::vocabulary::answers) {
        const auto response = file.main.getNested(note.getValue().getText()).asStruct();
        all.queries.emplace(name, schema::build_query_contract(nested.asStruct(), response, file.tree));
      }
    if (all.queries.contains(name)) continue;
    auto& plain = all.structs[name];
    plain.type = schema::build_struct_type(plain.pool, nested.asStruct());
  }
  return all;
}

/// `build` may throw as the generator does.
template <class Built>
result<Built> read_with(Built (*build)(const parsed_file&), const std::string& path) {
  const auto tree = std::make_shared<file_tree>();
  for (const auto& [name, text] : {std::pair{"capnp/c++.capnp", cxx_annotations},
                                   std::pair{"protocols/schema/bv.capnp", schema::shared_contracts::vocabulary},
                                   std::pair{"protocols/schema/common.capnp", schema::shared_contracts::common}})
    tree->files.emplace(std::string("/") + name, source_text{name, std::string(text)});
  const auto normal = fs::path(path).lexically_normal().string();
  if (!load_file(*tree, normal))
    return failure(error_kind::invalid, "schema_unreadable",
                   "the contract can't be read; check that it exists and is readable", path);
  const auto invalid = [&](std::string why) {
    return failure(tree->first_fault.value_or(error{error_kind::invalid, "schema_invalid", std::move(why), path}));
  };
  try {
    return parse_checked(tree, normal).map(build);
  } catch (const kj::Exception& fault) {
    return invalid(fault.getDescription().cStr());
  } catch (const std::exception& fault) {
    return invalid(fault.what());
  }
}

}  // namespace

result<std::shared_ptr<const schema::aggregate_contract>> read_contract_file(const std::string& path) {
  return read_with(build_aggregate, path);
}

result<schema::contract_set> read_type_file(const std::string& path) { return read_with(build_types, path); }

}  // namespace bv::remote
