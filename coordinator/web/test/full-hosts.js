/** Four hosts with 90 VMs each: the picture, and the actions that move VMs. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

function shortcuts({ page, panel, open }) {
  const host = (name) => panel("Memory and CPU").getByRole("listitem", { name, exact: true });
  const dialog = page.getByRole("dialog");
  const addGroup = async (label, names) => {
    await dialog.getByRole("combobox", { name: label }).selectOption("New group…");
    await page.keyboard.type(names);
    await page.keyboard.press("Enter");
  };
  const search = async (text) => {
    await open("VMs");
    await page.getByRole("searchbox").fill(text);
  };
  return { host, dialog, search, addGroup };
}

async function looks({ page, panel, open, screenshot, onPhone, act, host, dialog, signIn, addGroup }) {
  await signIn(process.env.OPERATE_TOKEN);
  await host("kvm4")
    .getByText(/\d+ % of 64 CPUs/)
    .waitFor();
  await host("kvm2")
    // The planner avoids kvm1 if it has learnt at its start that VMs were lost there.
    .getByText(/^If it fails: (\d+ to kvm1, )?\d+ to kvm3, \d+ to kvm4$/)
    .waitFor();
  assert.equal(await host("kvm2").locator(".vm").count(), 90);
  await screenshot("full-hosts");
  await onPhone("full-hosts");
  await host("kvm2").getByText("If it fails").click();
  await panel("If kvm2 fails").getByText("to kvm3").waitFor();
  assert.equal(await page.locator(".arriving").count(), 90);
  assert.equal(await host("kvm2").locator(".arriving").count(), 0);
  await screenshot("full-hosts-loss");
  await onPhone("full-hosts-loss");

  await host("kvm2").getByTitle("db-200").click();
  await act("Edit policy db-200", "Saved.", async () => {
    const field = (name) => dialog.getByRole("group", { name });
    await field("Allowed hosts").getByRole("combobox").selectOption("kvm3");
    await field("Allowed hosts").getByRole("combobox").selectOption("kvm2");
    await dialog.getByRole("button", { name: "Remove kvm3" }).click();
    await addGroup("Keep-apart groups", " <b>, shop ");
    await addGroup("Spread groups", "db");
    await field("Priority").getByRole("spinbutton").clear();
    await page.keyboard.type("-5");
    await field("In a drain").getByRole("combobox").selectOption("stop");
    await field("Reset if hung").getByRole("textbox").fill("soon");
    await dialog.getByRole("button", { name: "Save policy" }).click();
    await field("Reset if hung").getByRole("alert").getByText("a time from 30s").waitFor();
    await field("Reset if hung").getByRole("textbox").fill("off");
    await screenshot("policy");
    await onPhone("policy");
  });
  await panel("What happened").getByText("operate-user changed its policy. Priority: -5 (was 0).").waitFor();
  await open("Overview");
  await host("kvm2").getByText("1 would stay down").click();
  await panel("If kvm2 fails").getByText("db-200 would stay down").waitFor();
  await page.emulateMedia({ colorScheme: "dark" });
  await screenshot("full-hosts-stranded");
  await page.emulateMedia({ colorScheme: "light" });
}

async function moves({ page, panel, open, screenshot, onPhone, act, host, dialog, signIn, search, row }) {
  await search("web-201");
  await act("Edit policy web-201", "Saved.", () =>
    dialog.getByRole("combobox", { name: "Keep-apart groups" }).selectOption("shop"),
  );
  await search("rule broken");
  await panel("VMs").getByText("with db-200 of keep-apart group shop").waitFor();
  await search("");
  await page.getByText("rule broken", { exact: true }).first().waitFor();
  await screenshot("full-hosts-vms");
  await onPhone("full-hosts-vms");
  await search("web-201");
  await act("Edit policy web-201", "Saved.", () => dialog.getByLabel("Go back").check());
  await act("Migrate web-201", "It has migrated to kvm3.", async () => {
    await dialog.getByLabel("Host").selectOption("kvm3");
    await dialog.getByLabel("Reason").fill("noisy neighbour");
  });
  await panel("VMs").getByRole("link", { name: "kvm3" }).waitFor();

  await search("away-1");
  await act("Return away-1", "It has migrated to kvm1.");
  await panel("VMs").getByRole("link", { name: "kvm1" }).waitFor();

  await page.getByRole("button", { name: "Sign out" }).click();
  await signIn(process.env.READ_TOKEN);
  const assertNoButtonsBeside = async (shown) => {
    await shown.waitFor();
    assert.deepEqual(await page.getByRole("main").getByRole("button").allInnerTexts(), []);
  };
  await search("only on kvm2");
  assert.match(await row("VMs", "db-200").innerText(), /-5\s+only on kvm2; apart: <b>, shop; spread: db; stops in a/);
  await open("db-200");
  assert.match(await panel("Policy").innerText(), /Priority\s+-5\s+Allowed hosts\s+kvm2/);
  await screenshot("reader-vm");
  await onPhone("reader-vm");
  await page.goBack();
  assert.equal(await page.getByRole("searchbox").inputValue(), "only on kvm2");
  await open("Tasks");
  assert.match(await row("Tasks", "web-201").innerText(), /done[^]*Migrate to kvm3[^]*operate-user: noisy neighbour/);
  await search("away-2");
  await assertNoButtonsBeside(page.getByText("1 VM, page 1 of 1"));
  await open("away-2");
  await assertNoButtonsBeside(panel("VM away-2"));
  await open("Overview");
  await assertNoButtonsBeside(host("kvm1").getByText("If it fails"));

  await page.getByRole("button", { name: "Sign out" }).click();
  await signIn(process.env.OPERATE_TOKEN);
  await act("Return VMs to kvm1", "It has returned to kvm1.", () => dialog.getByText("away-2").waitFor());
  await host("kvm1").getByText("92 VMs").waitFor();
}

async function takesSeveral({ page, panel, open, screenshot, onPhone, act, dialog, search, row }) {
  await search("kvm3 dns");
  await page.getByLabel("Select all 12").check();
  await page.getByLabel("Select dns-306").uncheck();
  await screenshot("selected-vms");
  await onPhone("selected-vms");
  await act("Edit policy (11)", "11 of 11 done.", () => dialog.getByRole("spinbutton", { name: "Priority" }).fill("7"));
  await row("VMs", "dns-313").getByRole("cell", { name: "7", exact: true }).waitFor();
  await row("VMs", "dns-306").getByRole("cell", { name: "0", exact: true }).waitFor();
  await act(
    "Migrate (11)",
    "11 of 11 done.",
    () => dialog.getByLabel("Host").selectOption("kvm4"),
    () => onPhone("several-done"),
  );
  await page.getByText("1 VM, page 1 of 1").waitFor();

  await open("Hosts");
  await panel("Hosts").getByRole("link", { name: "app-102" }).waitFor();
  await screenshot("hosts");
  await page.getByRole("button", { name: "Drain kvm2" }).click();
  await dialog.getByText(/\d+ more to kvm3/).waitFor();
  await screenshot("drain-preview-full");
  await page.keyboard.press("Escape");
  await open("kvm3");
  await panel("VMs on kvm3").getByText("page 1 of 2").waitFor();
}

await inBrowser(async (tools) => {
  const all = { ...tools, ...shortcuts(tools) };
  await looks(all);
  await moves(all);
  await takesSeveral(all);
});
