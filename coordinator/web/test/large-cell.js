import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { URL } from "node:url";
import { inBrowser } from "./browser.js";

// A relay that can drop the coordinator's answers without closing the connection, as a cut cable does.
let cut = false;
const target = new URL(process.env.QF_COORDINATOR);
const relay = createServer((near) => {
  const far = connect(target.port, target.hostname);
  near.pipe(far).on("data", (data) => cut || near.write(data));
  near.on("error", () => {}).on("close", () => far.destroy());
  far.on("error", () => near.destroy());
});
await once(relay.unref().listen(0, "127.0.0.1"), "listening");

async function test({ page, panel, open, headline, step, screenshot }) {
  await headline(/^All 64 hosts are up\. 5,?120 VMs are running\.$/);
  await screenshot("large-cell-healthy");
  assert.equal(await panel("Hosts").getByRole("link").count(), 64);
  assert.ok(await page.evaluate("document.documentElement.scrollHeight <= innerHeight"), "it fits on one screen");
  await step("power loss");
  await headline(/^kvm-40 failed .* 80 VMs/);
  assert.equal(await panel("Hosts").getByRole("rowheader").innerText(), "kvm-40");
  await page.emulateMedia({ colorScheme: "dark" });
  await screenshot("large-cell");
  await page.setViewportSize({ width: 420, height: 800 });
  await page.waitForFunction("document.documentElement.scrollWidth <= 420");
  await page.setViewportSize({ width: 1360, height: 860 });

  await open("Hosts");
  await page.getByText("kvm-40 is not seen by 63 hosts").first().waitFor();
  await open("VMs");
  await page.getByText("5,120 VMs, page 1 of 103").waitFor();
  await page.getByRole("searchbox").fill(" APP-17-7 running");
  await page.getByText("11 VMs, page 1 of 1").waitFor();
  cut = true;
  await headline("Connection lost");
  await screenshot("connection-lost");
  cut = false;
  await headline(/^kvm-40 failed/);
}

await inBrowser(test, `http://127.0.0.1:${relay.address().port}`);
