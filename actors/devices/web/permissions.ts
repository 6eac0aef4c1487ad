import { may } from "../../../protocols/web/shared/who";

/** What the pages offer. The node decides. */
export const can = {
  readDevices: may("devices:read:any"),
  desire: may("devices:write:any"),
  manageDevices: may("devices:manage:any"),
  readAlerts: may("alerts:read"),
  handleAlerts: may("alerts:write"),
  manageRules: may("alerts:manage"),
};
