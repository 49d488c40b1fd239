/** The page while a host fails, three of its VMs move and two stay down. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

const { LIBVIRT_REASON } = process.env;

async function followTheFailure({ page, panel, open, headline, step, screenshot, onPhone }) {
  const affected = (name) =>
    panel("Affected VMs")
      .getByRole("row")
      .filter({ has: page.getByRole("link", { name }) });
  await panel("Verdict").getByText("All 3 hosts are up. 5 VMs are running.").waitFor();
  await step("power loss");
  await headline(/^h1 failed \d+ s ago\. 4 VMs restart in about \d+ s, 1 will not be restarted\.$/);
  await panel("Verdict").getByText("do not start its VMs by hand").waitFor();
  assert.match(await affected("web1").innerText(), /waiting\s+mail, web1, web2, web3\s+h1/);
  await screenshot("incident-1-waiting");
  await onPhone("waiting");
  await page.getByRole("button", { name: "Confirm dead h1" }).click();
  await page.getByRole("dialog").getByText("db, mail, web1, web2, web3").waitFor();
  await onPhone("confirm-dead");
  await page.keyboard.press("Escape");

  await step("fencing");
  await step("starts");
  await headline(/^h1 failed .* ago and is fenced\. 3 VMs moved, 2 are down\.$/);
  assert.match(await affected("db").innerText(), /down[^]*\/local\/db\.img[^]*Next: Bring h1 back/);
  assert.match(await affected("mail").innerText(), /down[^]*Permission denied[^]*Next: .*qf vm retry mail/);
  assert.equal(await affected("web1").count(), 0);
  assert.match(await page.title(), /^2 VMs down/);
  await screenshot("incident-2-down");
  await onPhone("down");
  assert.equal(await affected("db").getByRole("button").count(), 0);

  await open("mail");
  const story = await panel("What happened").innerText();
  assert.match(story, /h1 is fenced[^]*permit[^]*start on h2 failed[^]*start on h3 failed[^]*stays down/);
  assert.ok((await panel("VM mail").locator("p").nth(1).innerText()).startsWith(LIBVIRT_REASON));
  assert.equal(await page.locator("main .good").count(), 0);
  await screenshot("incident-3-vm");
  await onPhone("vm");

  await open("VMs");
  assert.deepEqual(await panel("VMs").getByRole("rowheader").getByRole("link").allInnerTexts(), [
    "db",
    "mail",
    "web1",
    "web2",
    "web3",
  ]);
  await screenshot("incident-4-vms");
  await onPhone("vms");
}

async function lookBackAndRetry({ page, panel, open, screenshot, onPhone }) {
  await open("Incidents");
  await panel("Incidents")
    .getByText(/^3 VMs were running again after .*\. 2 VMs have not come back\.$/)
    .waitFor();
  await panel(/^h1 failed at/)
    .getByText("h1 is fenced")
    .waitFor();
  assert.match(await page.locator(".outages tbody").innerText(), /^not back\s+(db, mail|mail, db)\s+[\d.]+ m?s\s+web/);
  assert.doesNotMatch(await page.locator("main").innerText(), /[0-9a-f]{8}-[0-9a-f]{4}-|Exception/);
  await screenshot("incident-5-timeline");
  await onPhone("incident");

  await page.getByRole("button", { name: "Retry mail" }).click();
  await page.getByText("The request is accepted.").waitFor();
  await open("History");
  await panel("Operator actions").getByText("/retry").waitFor();
  await onPhone("history");
  await open("Timeline");
  await panel(/^h1 failed at/).waitFor();
  await open("Hosts");
  await onPhone("hosts");
}

await inBrowser(async (tools) => {
  await followTheFailure(tools);
  await lookBackAndRetry(tools);
});
