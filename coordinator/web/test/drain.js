/** Drains a host of real VMs, once to the end and once against a rule, and follows a migration that fails. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

async function drainsToTheEnd({ page, open, row, screenshot, act, step, dialog, sign, badge }) {
  await open("VMs");
  await page.getByRole("searchbox").fill("web");
  await page.getByLabel("Select all 2").check();
  await act("Start (2)", "2 of 2 done.", () => dialog.getByLabel("Host").selectOption("h1"));
  await open("Hosts");
  await act("Drain h1", "h1 is drained: it runs no VM.", async () => {
    await dialog.getByText(/web1.* to h[23]/).waitFor();
    await sign();
    await screenshot("drain-preview");
  });
  await step("h1 is empty");
  await badge("drained").waitFor();
  await act("Resume h1", /^h1 takes VMs again\.$/, sign);
  await row("Hosts", "h1").getByRole("link", { name: "2", exact: true }).waitFor();
}

async function isBlocked({ page, panel, open, row, screenshot, onPhone, act, step, dialog, sign, badge }) {
  await open("web1");
  await act("Edit policy web1", "Saved.", () =>
    dialog.getByRole("combobox", { name: "Allowed hosts" }).selectOption("h1"),
  );
  await page.getByRole("button", { name: "Migrate web1" }).waitFor({ state: "detached" });
  await open("Hosts");
  const preview = async () => {
    await dialog.getByText("web1 would block the drain").waitFor();
    await sign();
    await onPhone("drain-preview");
  };
  await act("Drain h1", "The drain is blocked. 1 VM has yet to leave: web1.", preview, async () => {
    assert.match(await dialog.getByRole("listitem").innerText(), /web1: .*(policy|allowed)/);
    await screenshot("drain-blocked-dialog");
  });
  await step("web1 is on h1");
  await page.reload();
  await badge("drain blocked").waitFor();
  assert.equal(await badge("drained").count(), 0);
  await screenshot("drain-blocked-hosts");
  await onPhone("drain-blocked-hosts");
  await open("Overview");
  assert.match(await row("Open tasks", "h1").innerText(), /blocked[^]*Drain[^]*web1[^]*lab-operate: new fans/);
  await panel("Latest events").getByText("lab-operate asked to drain h1 (new fans).").first().waitFor();
  await screenshot("drain-blocked");
  await act("Resume h1", /^h1 takes VMs again\.$/, sign);
  await row("Hosts", "h1").getByRole("link", { name: "2", exact: true }).waitFor();
}

async function failsToMigrate({ open, row, screenshot, onPhone, act, step, dialog }) {
  await step("h3 refuses migrations");
  await open("VMs");
  await act(
    "Migrate web2",
    /^Not carried out: it stays on h1: .*Connection refused/,
    () => dialog.getByLabel("Host").selectOption("h3"),
    async () => {
      assert.equal(await dialog.locator(".good").count(), 0);
      await screenshot("migration-failed");
    },
  );
  await step("qf stops web2 through the other coordinator");
  await open("Tasks");
  const web2 = row("Tasks", "web2");
  await web2.filter({ hasText: "It has stopped." }).getByText("from the command line").waitFor();
  await web2.filter({ hasText: "Migrate to h3" }).getByText("failed", { exact: true }).waitFor();
  await screenshot("tasks");
  await onPhone("tasks");
}

await inBrowser(async (tools) => {
  const dialog = tools.page.getByRole("dialog");
  const all = {
    ...tools,
    dialog,
    sign: () => dialog.getByLabel("Reason").fill("new fans"),
    badge: (text) => tools.row("Hosts", "h1").getByText(text, { exact: true }),
  };
  await tools.signIn(process.env.OPERATE_TOKEN);
  await drainsToTheEnd(all);
  await isBlocked(all);
  await failsToMigrate(all);
});
