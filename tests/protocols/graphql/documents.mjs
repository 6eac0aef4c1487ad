// Documents for a schema, drawn from a seed: right ones, and ones with slips of every kind that validation knows.
import { graphql } from "./client.mjs";

const { getNamedType, isCompositeType, isEnumType, isInputObjectType, isLeafType, isListType, isNonNullType, isUnionType } = graphql;

export class Author {
  /** `slips`: the chance of one at each decision. */
  constructor(schema, seed, slips) {
    Object.assign(this, { schema, slips, state: Math.imul(seed + 1, 2654435761) >>> 0, fragments: [], variables: [], values: {}, fields: 0 });
    this.types = Object.values(schema.getTypeMap());
  }

  draw() { return (this.state = (Math.imul(this.state, 1664525) + 1013904223) >>> 0) / 2 ** 32; }
  may(chance) { return this.draw() < chance; }
  slip() { return this.may(this.slips); }
  pick(all) { return all[Math.floor(this.draw() * all.length)]; }
  some(most, make) { return Array.from({ length: 1 + Math.floor(this.draw() * most) }, make); }

  variable(type, must) {
    if (this.variables.length && this.slip()) return `$${this.pick(this.variables).name}`;
    const name = `v${this.variables.length}`, nullable = String(type).replace(/!$/, "");
    let text = must || this.may(0.2) ? `${nullable}!` : String(type);
    if (this.slip()) text = this.pick([nullable, `[${text}]`, text.replace(/^\[|!?\]/g, ""), text.replace("!]", "]"), String(this.pick(this.types)), "Nothing"]);
    else if (isNonNullType(type) && this.may(0.2)) text = `${nullable} = ${this.value(type, true)}`;
    else if (this.may(0.1)) text += ` = ${this.value(graphql.getNullableType(type), true)}`;
    if (!this.slip()) this.variables.push({ name, text: `$${name}: ${text}${this.slip() ? " @skip(if: true)" : ""}` });
    this.values[name] = this.may(0.5);
    return `$${name}`;
  }

  value(type, constant, must = false) {
    if ((!constant || this.slip()) && this.may(0.2)) return this.variable(type, must);
    if (this.slip()) return this.pick(["null", "1", "-0", "1.5", "1e3", "2147483648", "18446744073709551616", '"a"', "true", "RED", "[]", "[null]", "[[1]]", "{}", "{a: 1}"]);
    const bare = graphql.getNullableType(type);
    if (bare === type && !must && this.may(0.05)) return "null";
    if (isListType(bare)) return this.may(0.2) ? this.value(bare.ofType, true) : `[${this.some(2, () => this.value(bare.ofType, constant))}]`;
    if (isEnumType(bare)) return this.pick(bare.getValues()).name;
    if (isInputObjectType(bare)) {
      const all = Object.values(bare.getFields());
      return `{${bare.isOneOf && !this.slip() ? this.pick(all.map((one) => () => `${one.name}: ${this.value(one.type, constant, true)}`))() : this.members(all, constant)}}`;
    }
    const texts = ['"a"', '"\\u00e9\\n"', '"\\u{1F600}\\uD83D\\uDE00"', '"""\n  a\\"""\n   b\n"""', '""'];
    return this.pick({ Int: ["0", "7", "-2147483648"], Long: ["3", "4294967296"], Float: ["1", "-1.5e-3"], Boolean: ["true", "false"], ID: ["5", '"a"'] }[bare.name] ?? texts);
  }

  members(all, constant) {
    const given = all.filter((one) => (isNonNullType(one.type) && one.defaultValue === undefined ? !this.slip() : this.may(1.2 / (all.length + 1))));
    if (given.length && this.slip()) given.push(this.may(0.5) ? given[0] : { ...given[0], name: "nothing" });
    return given.map((one) => `${one.name}: ${this.value(one.type, constant)}`).join(", ");
  }

  directives(allowed = true) {
    if (this.slip()) return this.pick([" @nothing", " @deprecated", " @skip", " @skip(if: true) @skip(if: true)", " @include(if: true, else: 1)", " @include(if: true)"]);
    if (!allowed) return "";
    return ["skip", "include"].filter(() => this.may(0.06)).map((name) => ` @${name}(if: ${this.value(new graphql.GraphQLNonNull(graphql.GraphQLBoolean))})`).join("");
  }

  field(parent, depth) {
    const own = isUnionType(parent) ? [] : Object.values(parent.getFields());
    const meta = parent === this.schema.getQueryType() && this.may(0.1) ? [graphql.SchemaMetaFieldDef, graphql.TypeMetaFieldDef] : own;
    const fitting = meta.filter((one) => (depth > 0 && this.fields < 40) || isLeafType(getNamedType(one.type)));
    const def = (this.may(0.95) && this.pick(fitting)) || graphql.TypeNameMetaFieldDef, type = getNamedType(def.type), given = this.members(def.args, false);
    ++this.fields;
    const alias = this.may(0.1) ? `${this.pick(["a", "b", "id"])}: ` : "", name = this.slip() ? this.pick(["nothing", "__schema", "id", "on"]) : def.name;
    const below = isLeafType(type) === this.slip() ? ` ${isLeafType(type) ? "{ id }" : this.selections(type, depth - 1)}` : "";
    return `${alias}${name}${given && `(${given})`}${this.directives()}${below}`;
  }

  selection(parent, depth) {
    if (!this.may(isUnionType(parent) ? 0.8 : 0.2) || this.fields++ > 60) return this.field(parent, depth);
    const unions = this.types.filter((one) => isUnionType(one) && one.getTypes().includes(parent));
    const on = this.slip() ? this.pick(this.types) : this.pick([parent, ...(isUnionType(parent) ? parent.getTypes() : unions)]);
    const below = () => (isCompositeType(on) ? this.selections(on, depth) : "{ id }");
    if (this.may(0.5)) return `...${on === parent && this.may(0.5) ? "" : ` on ${on}`}${this.directives()} ${below()}`;
    const known = this.fragments.filter((one) => (one.on === on && one.text) || this.slip());
    if (known.length && this.may(0.5)) return `...${this.pick(known).name}`;
    const fragment = { on, name: `F${this.slip() ? 0 : this.fragments.length}` };
    this.fragments.push(fragment);
    fragment.text = `fragment ${fragment.name} on ${on}${this.directives(false)} ${below()}`;
    return this.slip() ? this.pick(["...Nothing", "__typename"]) : `...${fragment.name}${this.directives()}`;
  }

  selections(parent, depth) { return `{ ${this.some(3, () => this.selection(parent, depth)).join(" ")} }`; }

  /** Around the selections that `body` makes. */
  operation(kind, name, body) {
    const text = body();
    if (this.slip()) this.variables.push(this.variables[0] ?? { text: "$unused: Int" });
    const variables = this.variables.length ? `(${this.variables.map((one) => one.text)})` : "";
    return `${this.may(0.05) ? '"About it." ' : ""}${kind} ${name}${variables}${this.directives(false)} ${text}`;
  }

  whole(...operations) { return [...operations, ...this.fragments.map((one) => one.text)].join(this.pick(["\n", "\r\n", " # é\n", ",\ufeff"])); }

  document() {
    const count = this.may(0.1) ? 2 : 1;
    let text = this.whole(...Array.from({ length: count }, (_, i) => {
      const kind = this.pick(["query", "query", "mutation", "subscription"]), root = this.schema.getRootType(kind);
      if (this.may(0.9)) this.variables = [];
      return this.operation(kind, (count > 1 ? !this.slip() : this.may(0.5)) ? `O${this.slip() ? 0 : i}` : "",
        () => (kind === "subscription" && this.may(0.8) ? `{ ${this.field(root, 4)} }` : this.selections(root, this.may(0.1) ? 7 : 4)));
    }));
    if (this.may(this.slips * 10)) {
      const at = Math.floor(this.draw() * text.length);
      text = text.slice(0, at) + this.pick(["", "", ...'{}()[]"\\$@!:.=#\n0-e', "type A { a: Int }"]) + text.slice(at + (this.may(0.5) ? 1 : 0));
    }
    return text;
  }
}
