import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

await inBrowser(async ({ page, panel, open, headline, step, onPhone }) => {
  await panel("Verdict").getByText("All 3 hosts are up").waitFor();
  await open("Hosts");
  await step("stop");
  await headline("Connection lost");
  await onPhone("lost");
  const [other] = await Promise.all([
    page.context().waitForEvent("page"),
    page.getByRole("alert").getByRole("link").click({ button: "middle" }),
  ]);
  await other.getByText("All 3 hosts are up").waitFor();
  assert.equal(other.url(), `${process.env.OTHER}/#hosts`);
  assert.equal(await panel("Hosts").getByRole("button").count(), 0);
});
