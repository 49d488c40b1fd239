/** Four hosts with 90 VMs each: the picture, and the actions that move VMs. */
import assert from "node:assert/strict";
import { inBrowser } from "./browser.js";

function shortcuts({ page, panel, open }) {
  const host = (name) => panel("Memory and CPU").getByRole("listitem", { name, exact: true });
  const dialog = page.getByRole("dialog");
  const signIn = async (token) => {
    await page.getByLabel("Token").fill(token);
    await page.keyboard.press("Enter");
  };
  const search = async (text) => {
    await open("VMs");
    await page.getByRole("searchbox").fill(text);
  };
  return { host, dialog, signIn, search };
}

async function looks({ page, panel, open, screenshot, onPhone, act, host, dialog, signIn }) {
  await signIn(process.env.OPERATE_TOKEN);
  await host("kvm4")
    .getByText(/\d+ % of 64 CPUs/)
    .waitFor();
  await host("kvm2")
    .getByText(/^If it fails: \d+ to kvm1, \d+ to kvm3, \d+ to kvm4$/)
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
    await dialog.getByLabel("Allowed hosts").fill("kvm9");
    await dialog.getByRole("button", { name: "Save policy" }).click();
    await dialog.getByRole("alert").getByText("kvm9").waitFor();
    await dialog.getByLabel("Allowed hosts").fill("kvm2");
    await dialog.getByLabel("Keep-apart groups").fill(" <b>, shop ");
    await dialog.getByLabel("Priority").fill("-5");
    await dialog.getByLabel("Spread groups").fill("db");
    await dialog.getByLabel("In a drain").selectOption("stop");
    await screenshot("policy");
    await onPhone("policy");
  });
  await open("Overview");
  await host("kvm2").getByText("1 would stay down").click();
  await panel("If kvm2 fails").getByText("db-200 would stay down").waitFor();
  await page.emulateMedia({ colorScheme: "dark" });
  await screenshot("full-hosts-stranded");
  await page.emulateMedia({ colorScheme: "light" });
}

async function moves({ page, panel, open, screenshot, onPhone, act, host, dialog, signIn, search }) {
  await search("web-201");
  await act("Edit policy web-201", "Saved.", () => dialog.getByLabel("Keep-apart groups").fill("shop"));
  await search("rule broken");
  await panel("VMs").getByText("with db-200 of keep-apart group shop").waitFor();
  await search("");
  await page.getByText("rule broken", { exact: true }).first().waitFor();
  await screenshot("full-hosts-vms");
  await onPhone("full-hosts-vms");
  await search("web-201");
  await act("Edit policy web-201", "Saved.", () => dialog.getByLabel("Go back").check());
  await act("Migrate web-201", "It will migrate to kvm3.", () => dialog.getByLabel("Host").selectOption("kvm3"));
  await panel("VMs").getByRole("link", { name: "kvm3" }).waitFor();

  await search("away-1");
  await act("Return away-1", "It will migrate to kvm1.");
  await panel("VMs").getByRole("link", { name: "kvm1" }).waitFor();

  await page.getByRole("button", { name: "Sign out" }).click();
  await signIn(process.env.READ_TOKEN);
  const assertNoButtonsBeside = async (shown) => {
    await shown.waitFor();
    assert.deepEqual(await page.getByRole("main").getByRole("button").allInnerTexts(), []);
  };
  await search("away-2");
  await assertNoButtonsBeside(page.getByText("1 VM, page 1 of 1"));
  await open("away-2");
  await assertNoButtonsBeside(panel("VM away-2"));
  await open("Overview");
  await assertNoButtonsBeside(host("kvm1").getByText("If it fails"));

  await page.getByRole("button", { name: "Sign out" }).click();
  await signIn(process.env.OPERATE_TOKEN);
  await act("Return VMs to kvm1", "Accepted.", () => dialog.getByText("away-2").waitFor());
  await host("kvm1").getByText("92 VMs").waitFor();
}

await inBrowser(async (tools) => {
  const all = { ...tools, ...shortcuts(tools) };
  await looks(all);
  await moves(all);
});
