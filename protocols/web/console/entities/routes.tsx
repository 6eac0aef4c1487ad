import { Route } from "wouter-preact";
import { NoSuchPage } from "../../design/page";
import { Loaded } from "../../design/states";
import { idOf } from "../../shared/path_ids";
import { type Contracts, useContracts } from "../contracts/contracts";
import "./entities.css";
import { EntityPage } from "./entity_page";
import { TracePage } from "./trace_page";
import { TypePage } from "./type_page";
import { TypesPage } from "./types_page";

type Parts = Partial<Record<"type" | "id" | "trace", string>>;

function pageOf(contracts: Contracts, { type, id, trace }: Parts) {
  if (trace) return <TracePage key={trace} id={trace} contracts={contracts} />;
  if (!type) return <TypesPage contracts={contracts} />;
  const of = contracts.types.get(type);
  if (!of) return <NoSuchPage home="/console/entities" />;
  return id ? <EntityPage key={`${type}/${id}`} type={of} id={idOf(id)} contracts={contracts} /> : <TypePage key={type} type={of} />;
}

const FromContracts = ({ params }: { params: Parts }) => <Loaded from={useContracts()}>{(contracts) => pageOf(contracts, params)}</Loaded>;

/** For the console's `Switch`. */
export const entityRoutes = ["/console/entities/:type?/:id?", "/console/traces/:trace"].map((path) => (
  <Route key={path} path={path}>{(params) => <FromContracts params={params as Parts} />}</Route>
));
